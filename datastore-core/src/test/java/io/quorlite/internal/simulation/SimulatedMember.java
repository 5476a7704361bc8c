package io.quorlite.internal.simulation;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.Disks;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.replication.Replica;
import io.quorlite.internal.concurrent.NodeThreads;
import io.quorlite.internal.memory.HeapLimits;
import io.quorlite.internal.node.MemberEnvironment;
import io.quorlite.internal.raft.memory.MemoryReplication;
import io.quorlite.replication.Member;
import io.quorlite.roles.RoleTargets;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A member of a simulated cluster. It can be paused, partitioned, powered off and restarted. */
final class SimulatedMember {
    /** Leaves 256 KiB for the results of a log entry, which the largest transactions of the clients exceed. */
    private static final HeapLimits SMALL_HEAP = new HeapLimits(4 << 20);

    private static final HeapLimits LARGE_HEAP = new HeapLimits(1 << 30);

    private static final class PowerLost extends Exception {
        private static final long serialVersionUID = 1;
    }

    private final SimulatedCluster cluster;
    private final Simulation simulation;
    private final Member self;
    private final Path directory;
    private final long clockNanos;
    private final List<SimulatedExecutor> executors = new ArrayList<>();
    private final PowerLossSqlFiles sqlFiles;
    private final Map<String, HeapLimits> heaps = new TreeMap<>();
    private @Nullable SimulatedExecutor sql;
    private @Nullable MemberStore store;
    private @Nullable SimulatedReplica replica;
    private @Nullable SimulatedReplication replication;
    private boolean paused;
    private boolean cutOff;
    private boolean dying;
    private boolean snapshotRequested;
    private long persistedIndex;
    private long quietSinceNanos;
    private int copies;
    private int starts;

    SimulatedMember(SimulatedCluster cluster, Member self, Path directory) {
        this.cluster = cluster;
        this.simulation = cluster.simulation();
        this.self = self;
        this.directory = directory;
        this.sqlFiles = new PowerLossSqlFiles(directory);
        this.clockNanos = simulation.random().nextLong(); // a monotonic clock has an arbitrary origin
    }

    long id() {
        return self.id();
    }

    String name() {
        return self.name();
    }

    /** Returns an id of the current process run: the member's name and its number of starts. */
    String processRun() {
        return name() + "/" + starts;
    }

    /** Returns the heap of each of this member's process runs, by {@link #processRun}. */
    Map<String, HeapLimits> heaps() {
        return heaps;
    }

    boolean isRunning() {
        return store != null;
    }

    boolean isLosingPower() {
        return dying;
    }

    boolean isPaused() {
        return paused;
    }

    /** Returns whether other members can reach this member. */
    boolean isReachable() {
        return isRunning() && !paused && !cutOff;
    }

    boolean isCutOff() {
        return cutOff;
    }

    long quietNanos() {
        return isReachable() ? 0 : simulation.nowNanos() - quietSinceNanos;
    }

    MemberStore store() {
        return Objects.requireNonNull(store, name() + " does not run");
    }

    SimulatedReplica replica() {
        return Objects.requireNonNull(replica, name() + " does not run");
    }

    SimulatedReplication replication() {
        return Objects.requireNonNull(replication, name() + " does not run");
    }

    SimulatedReplica wrapped(Replica real) {
        SimulatedReplica wrapper = new SimulatedReplica(this, cluster, real);
        replica = wrapper;
        return wrapper;
    }

    void start() throws IOException {
        starts++;
        DatastoreConfig.Builder config = DatastoreConfig.builder(directory)
                .name(name())
                .peers(cluster.initialMembers())
                .electionTimeout(Duration.ofMillis(500))
                .watchProgressInterval(Duration.ofSeconds(5));
        if (cluster.keepsRoles()) {
            config.roleTargets(new RoleTargets(3, 1));
        }
        SimulatedExecutor applying = executor(true, () -> paused || cutOff);
        if (simulation.chance(0.3)) {
            applying.slow(40 * Simulation.MILLI);
        }
        MemoryReplication log = cluster.group().member(id(), applying);
        SimulatedReplication network = cluster.mutant().network(this, cluster, log);
        replication = network;
        LongSupplier clock = () -> clockNanos + cluster.mutant().clock(simulation.nowNanos());
        // Heaps differ between members and restarts, and must not affect the state that a log entry produces.
        HeapLimits heap = simulation.chance(0.4) ? SMALL_HEAP : LARGE_HEAP;
        heaps.put(processRun(), heap);
        MemberEnvironment surroundings =
                Disks.unlimited(clock, simulation.random()::nextLong, this::threads, cluster.stores(), heap);
        MemberStore opened = DatastoreAccess.open(config.build(), (settings, identity, data) -> network, surroundings);
        store = opened;
        long applied = DatastoreAccess.node(opened).state().position().appliedIndex();
        simulation.trace(() -> name() + " starts at " + applied);
        if (applied < persistedIndex) {
            cluster.breach("durability: " + name() + " starts at " + applied + ", had persisted " + persistedIndex);
        }
        var unused = opened.terminated().whenComplete((ended, failure) -> {
            if (failure != null && !dying) {
                cluster.breach("failure: " + name() + " stopped: " + failure + " at "
                        + java.util.Arrays.toString(failure.getStackTrace()).substring(0, 600));
            }
        });
    }

    private NodeThreads threads(String node, int readThreads) {
        SimulatedExecutor databases = executor(true, this::isPaused).slow(20 * Simulation.MILLI);
        sql = databases;
        return new NodeThreads(
                executor(false, this::isPaused),
                executor(false, this::isPaused),
                executor(false, this::isPaused),
                executor(true, this::isPaused),
                databases,
                executor(false, this::isPaused).slow(20 * Simulation.MILLI),
                executor(true, this::isPaused),
                executor(true, this::isPaused).slow(2 * Simulation.MILLI));
    }

    private SimulatedExecutor executor(boolean ordered, BooleanSupplier whilePaused) {
        SimulatedExecutor executor = new SimulatedExecutor(simulation, ordered, whilePaused);
        executors.add(executor);
        return executor;
    }

    /** Simulates a power loss, which may discard any state that is not durable. */
    void losePower() {
        simulation.trace(() -> name() + " loses its power");
        quietSinceNanos = simulation.nowNanos();
        dying = true;
        executors.forEach(SimulatedExecutor::kill);
        replica().fatal(new PowerLost());
        store().close();
        executors.clear();
        store = null;
        replica = null;
        replication = null;
        paused = false;
        dying = false;
        cluster.powerLost(name(), directory.resolve("db").resolve("quorlite.db"));
        sqlFiles.losePower(simulation.random());
    }

    void pause(boolean now) {
        simulation.trace(() -> name() + (now ? " is paused" : " goes on"));
        quietSinceNanos = simulation.nowNanos();
        paused = now;
    }

    void cutOff(boolean now) {
        simulation.trace(() -> name() + (now ? " is cut off" : " is back"));
        quietSinceNanos = simulation.nowNanos();
        cutOff = now;
    }

    /** Makes the member install another member's snapshot when it receives its next entries. */
    void requestSnapshot() {
        snapshotRequested = true;
    }

    /** Returns and clears the request for a snapshot. Always false on the leader, which never installs one. */
    boolean takeSnapshotRequest() {
        boolean wants = snapshotRequested && !replication().status().isLeader();
        snapshotRequested = false;
        return wants;
    }

    Path nextSnapshotPath() {
        return directory.resolve("staging").resolve("copy-" + ++copies);
    }

    /**
     * Runs pending SQL work now. Persisting and snapshotting wait for that work, which would block the simulation's
     * only thread.
     */
    void finishSql() {
        if (sql != null) {
            sql.finish();
        }
    }

    /** Runs {@code action}, which submits work to the SQL databases and waits for that work. */
    void withImmediateSql(Runnable action) {
        Objects.requireNonNull(sql).runImmediatelyDuring(action);
    }

    long persisted(long index) {
        sqlFiles.keep();
        persistedIndex = Math.max(persistedIndex, index);
        return index;
    }
}
