package io.quorlite.internal.raft.stall;

import io.quorlite.internal.membership.roles.Candidacy.Rank;
import io.quorlite.internal.membership.roles.HandoverPlanner.Report;
import io.quorlite.internal.raft.membership.Membership;
import io.quorlite.internal.raft.transport.PeerKinds;
import io.quorlite.internal.raft.transport.PeerTransport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The exchange in which a leader that looks for a successor queries the other voters. Thread-safe.
 *
 * <pre>
 * CONDITION  empty -> prompt (1) | last log index (8) | rank (1) | willing (1) | yielded (1)
 * </pre>
 */
public record VoterConditions(PeerTransport transport, Membership membership) {
    private static final int REPORT_BYTES = 4 + Long.BYTES;

    /** Starts responding to other leaders' queries. {@code own} is called on a network thread, so it must not block. */
    public void serve(Supplier<Report> own) {
        transport.handle(PeerKinds.CONDITION, (from, request, reply) -> reply.send(encode(own.get())));
    }

    /**
     * Returns the reports of the other voters. Never fails: a voter that does not respond, or runs release 0.3, gets a
     * report whose {@code prompt} is false, so that it is not chosen as the successor.
     */
    public CompletableFuture<List<Report>> query(Duration timeout) {
        List<CompletableFuture<Report>> reports = membership.newestVoters().stream()
                .flatMap(List::stream)
                .distinct()
                .filter(id -> id != transport.config().memberId())
                .map(id -> transport
                        .call(id, PeerKinds.CONDITION, new byte[0], timeout)
                        .thenApply(response -> decode(id, ByteBuffer.wrap(response)))
                        .exceptionally(failure -> Report.missing(id)))
                .toList();
        return CompletableFuture.allOf(reports.toArray(CompletableFuture[]::new))
                .thenApply(done -> reports.stream().map(CompletableFuture::join).toList());
    }

    private static byte[] encode(Report report) {
        return ByteBuffer.allocate(REPORT_BYTES)
                .put((byte) (report.prompt() ? 1 : 0))
                .putLong(report.lastIndex())
                .put((byte) report.rank().ordinal())
                .put((byte) (report.willing() ? 1 : 0))
                .put((byte) (report.yielded() ? 1 : 0))
                .array();
    }

    private static Report decode(long memberId, ByteBuffer in) {
        return new Report(memberId, in.get() == 1, in.getLong(), Rank.values()[in.get()], in.get() == 1, in.get() == 1);
    }
}
