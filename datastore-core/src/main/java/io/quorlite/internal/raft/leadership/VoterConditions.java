package io.quorlite.internal.raft.leadership;

import io.quorlite.internal.membership.roles.Candidacy.Rank;
import io.quorlite.internal.membership.roles.Fitness;
import io.quorlite.internal.membership.roles.HandoverPlanner.Report;
import io.quorlite.internal.membership.roles.Responsiveness;
import io.quorlite.internal.raft.membership.Membership;
import io.quorlite.internal.raft.transport.PeerKinds;
import io.quorlite.internal.raft.transport.PeerTransport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The exchange in which a leader queries the other voters. Thread-safe.
 *
 * <p>The fields "prompt" and "fit" repeat later ones, and are never read.
 *
 * <pre>
 * CONDITION  empty -> prompt (1) | last log index (8) | rank (1) | fit (1) | yielded (1)
 *                     | responsiveness (1) | fitness (1) | backlogged (1)
 * </pre>
 */
record VoterConditions(PeerTransport transport, Membership membership) {
    private static final int REPORT_BYTES = 7 + Long.BYTES;

    /** The levels by their codes. A backlogged member sends "slow", and sets the last field. */
    private static final List<Responsiveness> LEVELS =
            List.of(Responsiveness.UNKNOWN, Responsiveness.STALLED, Responsiveness.SLOW, Responsiveness.PROMPT);

    /** Starts responding to other leaders' queries. {@code own} is called on a network thread, so it must not block. */
    void serve(Supplier<Report> own) {
        transport.handle(PeerKinds.CONDITION, (from, request, reply) -> reply.send(encode(own.get())));
    }

    /** Returns the reports of the other voters. Never fails: see {@link Report#missing}. */
    CompletableFuture<List<Report>> query(Duration timeout) {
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

    static byte[] encode(Report report) {
        boolean backlogged = report.responsiveness() == Responsiveness.BACKLOGGED;
        return ByteBuffer.allocate(REPORT_BYTES)
                .put((byte) (report.responsiveness() == Responsiveness.PROMPT ? 1 : 0))
                .putLong(report.lastIndex())
                .put((byte) report.rank().ordinal())
                .put((byte) (report.fitness() == Fitness.FIT ? 1 : 0))
                .put((byte) (report.yielded() ? 1 : 0))
                .put((byte) LEVELS.indexOf(backlogged ? Responsiveness.SLOW : report.responsiveness()))
                .put((byte) report.fitness().ordinal())
                .put((byte) (backlogged ? 1 : 0))
                .array();
    }

    static Report decode(long memberId, ByteBuffer in) {
        long lastIndex = in.position(1).getLong();
        Rank rank = Rank.values()[in.get()];
        boolean yielded = in.position(in.position() + 1).get() == 1;
        Responsiveness level = LEVELS.get(in.get());
        Fitness fitness = Fitness.values()[in.get()];
        Responsiveness responsiveness = in.get() == 1 ? Responsiveness.BACKLOGGED : level;
        return new Report(memberId, responsiveness, lastIndex, rank, fitness, yielded);
    }
}
