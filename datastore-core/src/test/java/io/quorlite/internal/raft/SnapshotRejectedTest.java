package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.raft.log.Disk;
import io.quorlite.internal.raft.snapshot.SnapshotMessages;
import io.quorlite.internal.raft.state.PeerResponse;
import io.quorlite.internal.raft.transport.AddressBook;
import io.quorlite.internal.raft.transport.Admission;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.raft.transport.PeerTransportConfig;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a sender that cannot create a snapshot, for example because its disk is full. */
@Timeout(240)
@Full
@RealTime
class SnapshotRejectedTest {
    /**
     * The sender rejects requests for ten seconds, during which the leader would resend InstallSnapshot more than ten
     * times a second.
     */
    private static final int REFUSALS_MAX = 10;

    @TempDir
    Path directory;

    private final AtomicInteger refusals = new AtomicInteger();

    @Test
    void receiverRetriesWithBackoffUntilSenderCanCreateSnapshot() throws Exception {
        try (Trio trio = new Trio(directory, b -> b.logTailEntries(0)).startAll()) {
            LaggingMember copied = new LaggingMember(trio, 1);
            trio.replica(copied.leader).beforeCopy(() -> {
                throw new IllegalStateException("no room");
            });

            trio.start(
                    trio.members().get(copied.lagging - 1),
                    trio.members(),
                    new RaftEnvironment(Disk.local(), this::counting, RaftEnvironment.REAL.timers()));
            copied.awaitSnapshotInstalled();

            assertThat(refusals.get()).isBetween(1, REFUSALS_MAX);
        }
    }

    private PeerTransport counting(PeerTransportConfig config, AddressBook book, Admission admission) {
        return new PeerTransport(config, book, admission) {
            @Override
            public CompletableFuture<byte[]> call(long memberId, int kind, byte[] payload, Duration timeout) {
                return super.call(memberId, kind, payload, timeout).thenApply(answer -> {
                    if (kind == SnapshotMessages.LIVE
                            && PeerResponse.decode(answer).outcome() == PeerResponse.Outcome.REFUSED) {
                        refusals.incrementAndGet();
                    }
                    return answer;
                });
            }
        };
    }
}
