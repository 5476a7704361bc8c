package io.quorlite.internal.simulation;

import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.internal.sql.write.SteppedWrite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A deterministic simulation of a cluster, in one thread and in virtual time. Members are real except for the Raft
 * library and, optionally, SQLite. Clients, watches and leases run under pauses, partitions, elections, snapshot
 * installs and power losses. The seed determines the run.
 */
final class DatastoreSimulation {

    // covers request timeouts, lease expiry and the last role changes
    private static final long SETTLE_NANOS = 30 * Simulation.SECOND;

    /**
     * The result of a run.
     *
     * @param breaches the violated guarantees
     * @param calls the number of client calls
     * @param revision the highest revision that a client saw
     * @param sqlWrites the number of committed SQL writes
     * @param tooLarge the failure kinds of writes whose results exceeded the heap
     */
    record Outcome(
            List<String> breaches,
            List<String> trace,
            int calls,
            long entries,
            long revision,
            int sqlWrites,
            Set<Kind> tooLarge) {}

    private static final int RESTORE_PROBES = 5;

    private final Simulation simulation;
    private final SimulatedCluster cluster;
    private final SimulatedClients clients;
    private final @Nullable SimulatedSqlClients sqlClients; // null unless members use SQLite
    private final @Nullable SimulatedBackup backup;
    private final List<SimulatedWatcher> watchers = new ArrayList<>();
    private boolean healing;

    private DatastoreSimulation(
            long seed,
            SimulationMutant mutant,
            boolean sqlite,
            boolean tracing,
            @Nullable SimulatedBackup backup,
            Path root) {
        this.backup = backup;
        this.simulation = new Simulation(seed, tracing);
        this.cluster = new SimulatedCluster(simulation, mutant, root, sqlite);
        this.clients =
                new SimulatedClients(simulation, cluster, revision -> simulation.after(0, () -> watchAround(revision)));
        this.sqlClients = sqlite ? new SimulatedSqlClients(simulation, cluster) : null;
    }

    static Outcome run(long seed, SimulationMutant mutant, boolean sqlite, boolean tracing) {
        return run(seed, mutant, sqlite, tracing, null);
    }

    /** Runs on SQLite, and restores {@code backup} during the faults. */
    static Outcome runWithRestore(long seed, SimulatedBackup backup) {
        return run(seed, SimulationMutant.NONE, true, false, backup);
    }

    private static Outcome run(
            long seed, SimulationMutant mutant, boolean sqlite, boolean tracing, @Nullable SimulatedBackup backup) {
        Path root;
        try {
            root = Files.createTempDirectory(fastDirectory(), "quorlite-simulation");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        try {
            return new DatastoreSimulation(seed, mutant, sqlite, tracing, backup, root).run();
        } finally {
            delete(root);
        }
    }

    /**
     * Returns a directory for the members' real files, in memory if possible. The run does not depend on their
     * durability.
     */
    private static Path fastDirectory() {
        Path memory = Path.of("/dev/shm");
        return Files.isWritable(memory) ? memory : Path.of(System.getProperty("java.io.tmpdir"));
    }

    private Outcome run() {
        cluster.members().forEach(cluster::start);
        clients.start(4);
        if (sqlClients != null) {
            sqlClients.start();
        }
        SimulatedRestore restore =
                backup == null ? null : new SimulatedRestore(simulation, cluster, backup, this::restored);
        if (restore != null) {
            restore.start();
        }
        simulation.after(0, this::watch);
        simulation.after(simulation.between(0, Simulation.SECOND), this::fault);
        simulation.run(simulation.between(4, 12) * Simulation.SECOND);
        if (restore != null) {
            restore.stop();
        }
        heal();
        return new Outcome(
                verdict(),
                simulation.trace(),
                clients.calls().size(),
                cluster.group().lastIndex(),
                clients.floor(),
                sqlClients == null ? 0 : sqlClients.count(SteppedWrite.End.KEPT),
                clients.calls().stream()
                        .filter(call -> call.resultTooLarge)
                        .map(call -> Objects.requireNonNull(call.failure))
                        .collect(Collectors.toSet()));
    }

    private void watch() {
        if (healing) {
            return;
        }
        List<SimulatedMember> running = cluster.running();
        if (!running.isEmpty() && watchers.size() < 12 && simulation.chance(0.15)) {
            watchers.add(new SimulatedWatcher(simulation, simulation.pick(running)));
        } else if (!watchers.isEmpty()) {
            simulation.pick(watchers).act(clients.floor(), clients.compacted());
        }
        simulation.after(simulation.between(0, 60 * Simulation.MILLI), this::watch);
    }

    private void watchAround(long compactRevision) {
        List<SimulatedMember> running = cluster.running();
        if (!healing && !running.isEmpty()) {
            SimulatedWatcher watcher = new SimulatedWatcher(simulation, simulation.pick(running));
            watchers.add(watcher);
            watcher.watchAround(compactRevision);
        }
    }

    private void restored() {
        clients.restored(SimulatedRestore.REVISION);
        for (int i = 1; i <= RESTORE_PROBES; i++) {
            simulation.after(i * 100 * Simulation.MILLI, () -> watchAround(SimulatedRestore.REVISION));
        }
    }

    private void fault() {
        if (healing || !cluster.breaches().isEmpty()) { // stop after a violation: a member may have shut itself down
            return;
        }
        SimulatedMember victim = simulation.pick(List.copyOf(cluster.members()));
        int dice = simulation.random().nextInt(100);
        if (dice < 3) {
            List.copyOf(cluster.running()).forEach(this::losePower);
        } else if (victim.isRunning()) {
            harm(victim, dice);
        }
        cluster.electSoon();
        simulation.after(simulation.between(20 * Simulation.MILLI, 1_200 * Simulation.MILLI), this::fault);
    }

    private void harm(SimulatedMember victim, int dice) {
        if (dice < 25) {
            losePower(victim);
        } else if (dice < 40) {
            victim.pause(true);
            simulation.after(length(), () -> {
                if (victim.isPaused()) {
                    victim.pause(false);
                }
            });
        } else if (dice < 60) {
            victim.cutOff(true);
            simulation.after(length(), () -> victim.cutOff(false));
        } else if (dice < 72) {
            victim.requestSnapshot();
        } else if (dice < 84) {
            persist(victim);
        } else {
            long heir = cluster.electable(0);
            if (heir != 0) {
                cluster.elected(heir);
                cluster.group().elect(heir); // a spurious election, of which the previous leader is not notified
            }
        }
    }

    private void persist(SimulatedMember victim) {
        try {
            long index = victim.replica().persist();
            simulation.trace(() -> victim.name() + " persists " + index);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void losePower(SimulatedMember victim) {
        victim.losePower();
        clients.connectionsLost(victim.processRun());
        simulation.after(length() / 3, () -> {
            if (!victim.isRunning()) {
                cluster.start(victim);
            }
        });
    }

    private long length() {
        return simulation.chance(0.1)
                ? simulation.between(Simulation.SECOND, 12 * Simulation.SECOND)
                : simulation.between(5 * Simulation.MILLI, 1_500 * Simulation.MILLI);
    }

    private void heal() {
        healing = true;
        clients.stop();
        if (sqlClients != null) {
            sqlClients.stop();
        }
        simulation.trace(() -> "healed");
        for (SimulatedMember member : cluster.members()) {
            if (!member.isRunning()) {
                cluster.start(member);
            }
            if (member.isPaused()) {
                member.pause(false);
            }
            member.cutOff(false);
        }
        cluster.electSoon();
        watchers.forEach(watcher -> watcher.grantCredit(Integer.MAX_VALUE));
        simulation.run(SETTLE_NANOS);
    }

    private List<String> verdict() {
        List<String> breaches = new ArrayList<>(cluster.breaches());
        breaches.addAll(new SimulationVerdict(cluster.committed(), clients.calls(), backup)
                .breaches(watchers, List.copyOf(cluster.members())));
        if (!cluster.hasLeader()) {
            breaches.add("converge: no leader");
        }
        breaches.addAll(roles());
        if (sqlClients != null) {
            breaches.addAll(sqlClients.breaches());
        }
        cluster.running().forEach(SimulatedMember::losePower);
        return breaches;
    }

    private List<String> roles() {
        long voters = cluster.group().members().stream()
                .filter(member -> !member.learner())
                .count();
        return voters == 3 ? List.of() : List.of("roles: " + voters + " voters instead of 3");
    }

    private static void delete(Path root) {
        try {
            Files.walkFileTree(root, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                    Files.delete(file);
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult postVisitDirectory(Path directory, IOException failure) throws IOException {
                    Files.delete(directory);
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
