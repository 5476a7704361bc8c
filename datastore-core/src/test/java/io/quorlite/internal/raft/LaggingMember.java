package io.quorlite.internal.raft;

import io.quorlite.datastore.internal.replication.MemberChange;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.testing.Polling;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * A three-member cluster in which one member was stopped until the log was compacted past it, so that it needs a
 * snapshot.
 */
final class LaggingMember {
    private static final long RETRY_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private final Trio trio;
    final int leader;
    final int other;
    final int lagging;
    private int written;

    /** @param megabytes the size of the snapshot that the lagging member will need */
    LaggingMember(Trio trio, int megabytes) throws Exception {
        this.trio = trio;
        this.leader = trio.leader();
        this.lagging = leader % 3 + 1;
        this.other = 6 - leader - lagging;
        write("seen by all");
        trio.stop(lagging);
        String megabyte = "x".repeat(1 << 20);
        for (int i = 0; i < megabytes; i++) {
            write("large " + i + megabyte);
        }
        for (int id : new int[] {leader, other}) {
            Polling.await("applied", () -> trio.replica(id).appliedIndex() >= newestIndex());
            trio.raft(id).compactLog().get(60, TimeUnit.SECONDS);
        }
        write("small");
    }

    /** Starts the lagging member. */
    void start(SlowSnapshotTransports copies) throws IOException {
        trio.start(trio.members().get(lagging - 1), trio.members(), copies.ports());
    }

    private long newestIndex() {
        return trio.replica(leader).appliedIndex();
    }

    /** Writes an entry, retrying with a new unique prefix if the leader changes. */
    void write(String text) throws Exception {
        long deadline = System.nanoTime() + RETRY_NANOS_MAX;
        String name = written++ + " " + text;
        while (true) {
            try {
                trio.replica(leader).propose(trio.raft(leader), name).get(60, TimeUnit.SECONDS);
                return;
            } catch (ExecutionException e) {
                if (System.nanoTime() > deadline) {
                    throw e;
                }
                name = written++ + " " + text;
                TimeUnit.MILLISECONDS.sleep(5);
            }
        }
    }

    void writeUnchecked(String text) {
        try {
            write(text);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** Performs a membership change, retrying while another change or an election is in progress. */
    void change(MemberChange change) {
        long deadline = System.nanoTime() + RETRY_NANOS_MAX;
        while (true) {
            try {
                trio.raft(leader).changeMember(change).get(60, TimeUnit.SECONDS);
                return;
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof ReplicationException) || System.nanoTime() > deadline) {
                    throw new AssertionError(e);
                }
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        }
    }

    /** Waits until the lagging member has installed the snapshot and caught up with a new write. */
    void awaitSnapshotInstalled() throws Exception {
        Polling.await("copied", () -> trio.replica(lagging).installs == 1);
        write("after the copy");
        long index = newestIndex();
        Polling.await("caught up", () -> trio.replica(lagging).appliedIndex() >= index);
    }
}
