package io.quorlite.internal.simulation;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.internal.command.RestoreStep;
import io.quorlite.internal.statemachine.Staging;
import io.quorlite.mvcc.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Restores a backup into a simulated cluster. Each step goes to a random member and is retried until its outcome is
 * known, so faults and duplicate steps occur between any two steps.
 */
final class SimulatedRestore {
    static final long REVISION = 5_000_000;

    private static final long ID = 7;
    private static final int PIECES = 3;
    private static final long RETRY_NANOS = 300 * Simulation.MILLI;

    private final Simulation simulation;
    private final SimulatedCluster cluster;
    private final Runnable onRestored;
    private final List<RestoreStep> steps = new ArrayList<>();
    private int next;
    private boolean stopping;

    SimulatedRestore(Simulation simulation, SimulatedCluster cluster, SimulatedBackup backup, Runnable onRestored) {
        this.simulation = simulation;
        this.cluster = cluster;
        this.onRestored = onRestored;
        byte[] content = backup.content().unsafeArray();
        Staging staged = Staging.of(ID, content.length);
        steps.add(new RestoreStep.Begin(ID, content.length));
        for (int i = 1; i <= PIECES; i++) {
            Bytes piece = Bytes.wrap(Arrays.copyOfRange(content, (int) staged.staged(), content.length * i / PIECES));
            steps.add(new RestoreStep.Chunk(ID, staged.staged(), piece));
            staged = staged.with(piece);
        }
        steps.add(new RestoreStep.Load(ID, staged.hash(), REVISION));
    }

    void start() {
        simulation.after(simulation.between(0, 2 * Simulation.SECOND), this::propose);
    }

    void stop() {
        stopping = true;
    }

    private void propose() {
        if (stopping || next == steps.size()) {
            return;
        }
        int step = next;
        simulation.after(RETRY_NANOS, () -> {
            if (next == step) {
                propose();
            }
        });
        if (!cluster.running().isEmpty()) {
            SimulatedMember member = simulation.pick(cluster.running());
            simulation.trace(() -> "restore step " + step + " at " + member.name());
            var unused = DatastoreAccess.node(member.store())
                    .log()
                    .proposer()
                    .propose(steps.get(step))
                    .thenRun(() -> applied(step));
        }
    }

    private void applied(int step) {
        if (next == step && ++next == steps.size()) {
            onRestored.run();
        } else if (next == step + 1) {
            simulation.after(0, this::propose);
        }
    }
}
