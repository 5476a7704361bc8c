package io.quorlite.faults.mutants;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.takesArguments;

import io.quorlite.mvcc.RangeSink;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import net.bytebuddy.asm.Advice;

/** Mutants (deliberately injected bugs) that return wrong or stale read results. */
final class ReadMutants {
    private static final String EVALUATOR = "io.quorlite.internal.mvcc.RangeEvaluator";

    private static final String ENGINE = "io.quorlite.sofajraft.core.NodeImpl";

    private static final String PAIRS = "io.quorlite.internal.raft.jraft.PairQuorums";

    private ReadMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of(
                                "read-unconfirmed",
                                "a leader serves linearizable reads without confirming its leadership, and does not step"
                                        + " down when partitioned",
                                "register",
                                Rewrite.withoutCalls(ENGINE, "readLeader", "getQuorum"),
                                Rewrite.advice(PAIRS, "twoAreQuorum", Never.class),
                                // Otherwise the leader would step down before the others elect a new one.
                                Rewrite.advice(ENGINE, "handleStepDownTimeout", Skip.ReturningNothing.class))
                        .under("partition-leader", 12),
                Mutant.of(
                                "read-pair-of-five",
                                "a leader confirms reads with one of four other voters, and does not step down when"
                                        + " partitioned",
                                "register",
                                Rewrite.advice(PAIRS, "twoAreQuorum", Always.class),
                                Rewrite.advice(ENGINE, "handleStepDownTimeout", Skip.ReturningNothing.class))
                        .under("partition-halves", 60)
                        .onNodes(5),
                Mutant.of(
                                "read-from-here",
                                "linearizable reads are served as serializable reads",
                                "register",
                                Rewrite.advice("io.quorlite.internal.kv.read.AppliedBarriers", "pass", NoBarrier.class))
                        .under("partition-one", 15),
                Mutant.of(
                        "rows-one-revision-old",
                        "a read's rows are one revision older than its header",
                        "register",
                        Rewrite.advice(EVALUATOR, named("range").and(takesArguments(6)), OneRevisionOld.class)),
                Mutant.of(
                        "page-of-now",
                        "a read at an old revision returns the latest rows",
                        "kubernetes",
                        Rewrite.advice(EVALUATOR, "stream", OfNow.class)),
                Mutant.of(
                        "count-one-high",
                        "a read's count is one too high",
                        "kubernetes",
                        Rewrite.advice(EVALUATOR, named("range").and(takesArguments(6)), CountHigh.class)),
                Mutant.of(
                        "header-one-high",
                        "a read's header revision is one too high",
                        "kubernetes",
                        Rewrite.advice(EVALUATOR, named("range").and(takesArguments(6)), HeaderHigh.class)));
    }

    static final class Always {
        @Advice.OnMethodExit
        static void always(@Advice.Return(readOnly = false) boolean result) {
            result = true;
        }
    }

    static final class Never {
        @Advice.OnMethodExit
        static void never(@Advice.Return(readOnly = false) boolean result) {
            result = false;
        }
    }

    static final class NoBarrier {
        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean skip() {
            return true;
        }

        @Advice.OnMethodExit
        static void passed(@Advice.Return(readOnly = false) CompletableFuture<Void> result) {
            result = CompletableFuture.completedFuture(null);
        }
    }

    static final class OneRevisionOld {
        @Advice.OnMethodEnter
        static void older(@Advice.Argument(2) long current, @Advice.Argument(value = 3, readOnly = false) long newest) {
            if (newest == current && current > 2) {
                newest = current - 1;
            }
        }
    }

    static final class OfNow {
        @Advice.OnMethodEnter
        static void now(@Advice.Argument(2) long current, @Advice.Argument(value = 3, readOnly = false) long at) {
            at = Math.max(at, current);
        }
    }

    static final class CountHigh {
        @Advice.OnMethodEnter
        static void count(@Advice.Argument(value = 4, readOnly = false) RangeSink<?> sink) {
            sink = new FalsifyingSink<>(sink, 0, 1);
        }
    }

    static final class HeaderHigh {
        @Advice.OnMethodEnter
        static void raise(@Advice.Argument(value = 4, readOnly = false) RangeSink<?> sink) {
            sink = new FalsifyingSink<>(sink, 1, 0);
        }
    }
}
