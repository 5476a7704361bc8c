package io.quorlite.internal.simulation;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.internal.MemberDatabases;
import io.quorlite.internal.sql.storage.SqlDatabase;
import io.quorlite.internal.sql.write.SteppedWrite;
import io.quorlite.internal.sql.write.SteppedWrite.End;
import io.quorlite.members.Release;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Simulated clients that create, write to and drop SQL databases, and the record of their writes. */
final class SimulatedSqlClients {
    private static final List<String> NAMES = List.of("a", "b");

    /** A statement whose pages need three log entries. */
    private static final String CHUNKED_WRITE = "CREATE TABLE IF NOT EXISTS large AS SELECT randomblob(1100000)";

    private record Write(long database, int number, SteppedWrite write) {}

    private final Simulation simulation;
    private final SimulatedCluster cluster;
    private final List<Write> writes = new ArrayList<>();
    private boolean stopping;

    SimulatedSqlClients(Simulation simulation, SimulatedCluster cluster) {
        this.simulation = simulation;
        this.cluster = cluster;
    }

    void start() {
        simulation.after(simulation.between(0, Simulation.SECOND), this::next);
    }

    void stop() {
        stopping = true;
    }

    private void next() {
        if (stopping) {
            return;
        }
        List<SimulatedMember> leading = cluster.running().stream()
                .filter(member -> !member.isPaused()
                        && member.store().status().replication().isLeader())
                .toList();
        if (!leading.isEmpty()) {
            write(simulation.pick(leading));
        }
        simulation.after(simulation.between(0, 40 * Simulation.MILLI), this::next);
    }

    private void write(SimulatedMember member) {
        String name = simulation.pick(NAMES);
        MemberDatabases databases = member.store().databases();
        SqlDatabase database = DatastoreAccess.database(member.store(), name);
        if (!member.store().version().isAtLeast(0, Release.THIS.minor())) {
            return;
        }
        if (database == null) {
            var unused = databases.create(name);
        } else if (simulation.chance(0.01)) {
            var unused = databases.drop(name);
        } else {
            int number = writes.size();
            SteppedWrite write = SteppedWrite.begin(
                    database,
                    simulation.random().nextLong(),
                    "CREATE TABLE IF NOT EXISTS t(n INTEGER, r)",
                    "INSERT INTO t VALUES (" + number + ", random())",
                    simulation.chance(0.02) ? CHUNKED_WRITE : "DROP TABLE IF EXISTS large");
            if (write != null) {
                simulation.trace(() -> "sql write " + number + " to " + database.id() + " at " + member.name());
                writes.add(new Write(database.id(), number, write));
            }
        }
    }

    /** Returns the number of writes with this outcome. */
    int count(End end) {
        return (int) writes.stream().filter(write -> write.write.end() == end).count();
    }

    /** Returns the violations. Call it after the cluster has settled. */
    List<String> breaches() {
        List<String> breaches = new ArrayList<>();
        TreeMap<Long, List<String>> known = null;
        for (SimulatedMember member : cluster.running()) {
            TreeMap<Long, List<String>> rows = rows(member, breaches);
            if (known != null && !known.equals(rows)) {
                breaches.add("sql: " + member.name() + " has " + rows + ", others have " + known);
            }
            known = rows;
        }
        for (Write write : writes) {
            List<String> rows = known == null ? null : known.get(write.database);
            if (rows != null) {
                judge(write, rows, breaches);
            }
        }
        return breaches;
    }

    private static void judge(Write write, List<String> rows, List<String> breaches) {
        long there =
                rows.stream().filter(row -> row.startsWith(write.number + " ")).count();
        End end = write.write.end();
        boolean right = end == End.KEPT ? there == 1 : end == End.LOST ? there == 0 : there <= 1;
        if (!right) {
            breaches.add("sql: write " + write.number + " to " + write.database + " is " + end + " and there " + there
                    + " times");
        }
    }

    private static TreeMap<Long, List<String>> rows(SimulatedMember member, List<String> breaches) {
        TreeMap<Long, List<String>> rows = new TreeMap<>();
        MemberDatabases databases = member.store().databases();
        for (String name : databases.names()) {
            @Nullable SqlDatabase database = DatastoreAccess.database(member.store(), name);
            if (database == null || database.needsSnapshot()) {
                breaches.add("sql: " + member.name() + " does not have " + name);
            } else {
                boolean empty = SteppedWrite.rows(database, "SELECT 1 FROM sqlite_schema WHERE name = 't'")
                        .isEmpty();
                rows.put(
                        database.id(),
                        empty ? List.of() : SteppedWrite.rows(database, "SELECT n || ' ' || r FROM t ORDER BY rowid"));
            }
        }
        return rows;
    }
}
