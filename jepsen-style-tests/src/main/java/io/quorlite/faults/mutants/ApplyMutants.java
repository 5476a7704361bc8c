package io.quorlite.faults.mutants;

import static net.bytebuddy.matcher.ElementMatchers.isConstructor;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.takesArguments;

import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.datastore.internal.replication.ProposalListener;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.mvcc.Compare;
import io.quorlite.mvcc.OpResult;
import java.util.List;
import net.bytebuddy.asm.Advice;

/**
 * Mutants (deliberately injected bugs) that change the effect or the response of a write, or how often it is applied.
 */
final class ApplyMutants {
    private static final String INTERNAL = "io.quorlite.internal.";

    private ApplyMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of(
                                "entry-skipped",
                                "one member skips one log entry in forty",
                                "register",
                                Rewrite.advice(
                                        INTERNAL + "node.StoreReplica",
                                        named("apply").and(takesArguments(List.class)),
                                        EntrySkipped.class))
                        .onOneNode(),
                Mutant.of(
                                "applied-again",
                                "entries that the database already contains are applied again after a restart",
                                "register",
                                Rewrite.advice(INTERNAL + "kv.read.AppliedIndex", isConstructor(), AppliedAgain.class))
                        .under("kill-one", 15),
                Mutant.of(
                                "sent-again",
                                "a command of unknown outcome is proposed again",
                                "watch",
                                Rewrite.advice(INTERNAL + "kv.proposal.Proposer$Entry", "unknown", SentAgain.class))
                        .under("kill-leader", 20),
                Mutant.of(
                                "unknown-told-as-failed",
                                "a command of unknown outcome is reported as rejected",
                                "watch",
                                Rewrite.advice(
                                        INTERNAL + "kv.proposal.Proposer$Entry", "unknown", ReportedAsFailed.class))
                        .under("kill-leader", 20),
                Mutant.of(
                        "mod-revision-ignored",
                        "a transaction's comparison of a modification revision always succeeds",
                        "bank",
                        Rewrite.advice(
                                "io.quorlite.internal.mvcc.CompareEvaluator", "holdsFor", ModRevisionIgnored.class)),
                Mutant.of(
                        "put-without-previous",
                        "a put omits the requested previous value",
                        "watch",
                        Rewrite.advice(
                                "io.quorlite.internal.mvcc.ChangeWriter",
                                named("put").and(takesArguments(2)),
                                PreviousLost.class)),
                Mutant.of(
                        "put-revision-one-low",
                        "a put's response has a revision that is one too low",
                        "watch",
                        Rewrite.advice(
                                "io.quorlite.internal.mvcc.ChangeWriter",
                                named("put").and(takesArguments(2)),
                                OneLow.class)),
                Mutant.of(
                                "compaction-too-far",
                                "compaction removes versions above the compacted revision",
                                "kubernetes",
                                Rewrite.advice("io.quorlite.internal.kvstore.Compaction", "startRound", TooFar.class))
                        .under("none", 15));
    }

    static final class EntrySkipped {
        @Advice.OnMethodEnter
        static void skip(@Advice.Argument(value = 0, readOnly = false) List<CommittedEntry> entries) {
            if (Chance.oneIn(40)) {
                entries = entries.subList(1, entries.size());
            }
        }
    }

    static final class AppliedAgain {
        @Advice.OnMethodEnter
        static void forget(@Advice.Argument(value = 0, readOnly = false) long applied) {
            applied = Math.max(0, applied - 5);
        }
    }

    static final class SentAgain {
        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean again(@Advice.This Object entry) {
            ((ProposalListener) entry)
                    .refused(new ReplicationException(
                            ReplicationException.Kind.NOT_LEADER, "error injected by a mutant"));
            return true;
        }
    }

    static final class ReportedAsFailed {
        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean refuse(@Advice.This Object entry) {
            ((ProposalListener) entry)
                    .refused(new ReplicationException(
                            ReplicationException.Kind.OVERLOADED, "error injected by a mutant"));
            return true;
        }
    }

    static final class ModRevisionIgnored {
        @Advice.OnMethodExit
        static void hold(@Advice.Argument(0) Compare compare, @Advice.Return(readOnly = false) boolean holds) {
            if (compare.target() == Compare.Target.MOD_REVISION) {
                holds = true;
            }
        }
    }

    static final class PreviousLost {
        @Advice.OnMethodExit
        static void lose(@Advice.Return(readOnly = false) OpResult.Put put) {
            put = new OpResult.Put(put.revision(), null);
        }
    }

    static final class OneLow {
        @Advice.OnMethodExit
        static void lower(@Advice.Return(readOnly = false) OpResult.Put put) {
            put = new OpResult.Put(put.revision() - 1, put.prevKv());
        }
    }

    static final class TooFar {
        @Advice.OnMethodExit
        static void raise(@Advice.FieldValue(value = "target", readOnly = false) long target) {
            target += 600;
        }
    }
}
