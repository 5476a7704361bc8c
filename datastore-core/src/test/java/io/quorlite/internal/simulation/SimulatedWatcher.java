package io.quorlite.internal.simulation;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchRequest;
import io.quorlite.watch.WatchSink;
import io.quorlite.watch.WatchStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A simulated client with one watch stream on one member. It applies backpressure at random. */
final class SimulatedWatcher implements WatchSink {
    private final Simulation simulation;
    final String member;
    private final SimulatedMember host;
    final WatchStream stream;
    final List<WatchRequest> requests = new ArrayList<>();
    final List<WatchMessage> received = new ArrayList<>();
    private final boolean stalled; // stops reading until the faults are healed
    private final boolean slow; // reads one message at a time, so it usually lags
    private int credit = 5;
    boolean failed;
    /** The error that ended the stream while its member kept running; null if there was none. */
    @Nullable Throwable unexpectedFailure;

    SimulatedWatcher(Simulation simulation, SimulatedMember member) {
        this.simulation = simulation;
        this.member = member.name();
        this.host = member;
        this.stalled = simulation.chance(0.15);
        this.slow = simulation.chance(0.25);
        this.stream = member.store().watch(this);
    }

    /**
     * Performs a random client action.
     *
     * @param compactRevision the oldest valid start revision, which is chosen often
     */
    void act(long newestRevision, long compactRevision) {
        int dice = simulation.random().nextInt(10);
        if (failed) {
            return;
        }
        if (dice < 3 && requests.size() < 6) {
            long start = simulation.chance(0.4) ? 0 : Math.max(1, newestRevision + simulation.between(-25, 10));
            start = simulation.chance(0.2) ? compactRevision : start;
            KeyRange keys = simulation.chance(0.4)
                    ? KeyRange.single(Bytes.utf8("k" + simulation.random().nextInt(6)))
                    : KeyRange.prefix(Bytes.utf8("k"));
            WatchRequest request = new WatchRequest(
                    keys, start, 0, simulation.chance(0.5), simulation.chance(0.1), false, simulation.chance(0.5));
            requests.add(request);
            stream.create(request);
        } else if (dice < 4 && !requests.isEmpty()) {
            stream.cancel(simulation.random().nextInt(requests.size()));
        } else if (dice < 5) {
            stream.requestProgress();
        } else if (!stalled) {
            grantCredit(slow ? 1 : simulation.random().nextInt(6));
        }
    }

    /** Creates watches that start at a compacted revision and at each of its neighbours. */
    void watchAround(long compactRevision) {
        for (long start = Math.max(1, compactRevision - 1); start <= compactRevision + 1; start++) {
            WatchRequest request = new WatchRequest(
                    KeyRange.prefix(Bytes.utf8("k")), start, 0, simulation.chance(0.5), false, false, false);
            requests.add(request);
            stream.create(request);
        }
    }

    void grantCredit(int messages) {
        credit = messages;
        if (credit > 0 && !failed) {
            stream.sinkReady();
        }
    }

    @Override
    public boolean isReady() {
        return credit > 0;
    }

    @Override
    public void deliver(WatchMessage message) {
        received.add(message);
        if (message instanceof WatchMessage.Events) {
            credit--;
        }
        simulation.trace(() -> "watch at " + member + " " + text(message));
    }

    @Override
    public void fail(Throwable cause) {
        failed = true;
        unexpectedFailure = host.isLosingPower() ? null : cause;
    }

    private static String text(WatchMessage message) {
        return message instanceof WatchMessage.Events events
                ? events.watchId() + " "
                        + events.events().stream().map(each -> each.event()).toList()
                : message.toString();
    }
}
