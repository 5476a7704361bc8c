package io.quorlite.faults.mutants;

import java.util.List;
import net.bytebuddy.asm.Advice;

/** Mutants (deliberately injected bugs) that restore how release 0.3 handled partial failures. */
final class AvailabilityMutants {
    private static final String RAFT = "io.quorlite.internal.raft.";

    private AvailabilityMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of(
                                "stalled-leader-stays",
                                "a leader with a hung disk keeps its leadership",
                                "register",
                                skip(RAFT + "leadership.LeadershipLoop", "tick"))
                        .under("hung-disk-leader", 45),
                Mutant.of(
                                "stall-unreported",
                                "status says HA yes although a follower's disk hangs",
                                "register",
                                skip(RAFT + "stall.StallMonitor", "tick"),
                                Rewrite.advice(
                                        "io.quorlite.node.internal.admin.status.ClusterSummary",
                                        "serves",
                                        Skip.ReturningTrue.class))
                        .under("hung-disk-one", 30),
                Mutant.of(
                                "own-connection-only",
                                "a member sends requests only on the connection that it has dialed",
                                "register",
                                skip(RAFT + "transport.PeerTransport", "responsiveInbound"))
                        .under("closed-port", 25),
                Mutant.of(
                                "timeout-ignores-progress",
                                "bulk data is sent in whole, large frames, whose timeouts ignore progress",
                                "register",
                                Rewrite.advice(RAFT + "transport.SendWindow", "allowance", Unlimited.class),
                                Rewrite.advice(RAFT + "snapshot.ChunkWindow", "arrived", LargestChunks.class))
                        .under("bandwidth", 10),
                Mutant.of(
                                "wiped-voter-votes",
                                "a voter with an empty volume is accepted under its old ID",
                                "register",
                                skip(RAFT + "membership.Incarnations", "conflict"))
                        .under("wiped-volume", 20),
                Mutant.of(
                                "reader-never-aborted",
                                "an active SQL reader retains the WAL without limit",
                                "register",
                                skip("io.quorlite.internal.sql.statement.SqlReaders", "abortOld"),
                                skip("io.quorlite.internal.sql.pages.WalCheckpoints", "isAboveHardLimit"))
                        .under("slow-reader", 60));
    }

    private static Rewrite skip(String type, String method) {
        return Rewrite.advice(type, method, Skip.ReturningNothing.class);
    }

    static final class LargestChunks {
        @Advice.OnMethodExit
        static void enlarge(@Advice.FieldValue(value = "bytes", readOnly = false) int chunkBytes) {
            chunkBytes = 1 << 20;
        }
    }

    static final class Unlimited {
        @Advice.OnMethodExit
        static void all(@Advice.Argument(0) int remainingBytes, @Advice.Return(readOnly = false) int allowed)
                throws ClassNotFoundException {
            // The harness requires both classes to be modified, also in a run that needs no snapshot.
            Class.forName(RAFT + "snapshot.ChunkWindow");
            allowed = remainingBytes;
        }
    }
}
