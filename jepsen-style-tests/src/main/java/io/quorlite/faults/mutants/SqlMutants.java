package io.quorlite.faults.mutants;

import java.util.List;
import java.util.concurrent.TimeUnit;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.implementation.bytecode.assign.Assigner;

/** Mutants (deliberately injected bugs) that break SQL transaction isolation. */
final class SqlMutants {
    private static final String SQL = "io.quorlite.internal.sql.";
    private static final String GATE = SQL + "write.ResponseGate";
    private static final String LEADER = SQL + "write.LeaderTransactions";
    private static final String ENGINE = "io.quorlite.sofajraft.core.NodeImpl";

    private SqlMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of(
                        "sql-notification-dropped",
                        "some commits cause no change notification",
                        "sql-bank",
                        Rewrite.advice(SQL + "changes.TableChanges", "publish", EveryFifth.class)),
                Mutant.of(
                        "sql-conflict-unseen",
                        "an SQL transaction commits although another one changed the data that it read",
                        "sql-bank",
                        // with a constant result hash, changed results appear unchanged
                        Rewrite.advice(SQL + "common.ResultHash", "value", Skip.ReturningNothing.class)),
                Mutant.of(
                                "sql-uncommitted-seen",
                                "a statement returns rows and constraint errors that an uncommitted transaction caused",
                                "sql-register",
                                Rewrite.advice(GATE, "afterUncommitted", Ungated.class),
                                Rewrite.withoutCalls(LEADER, "execute", "requireLatestState"),
                                Rewrite.withoutCalls(LEADER, "gated", "requireLatestState"))
                        .under("partition-leader", 60),
                Mutant.of(
                                "sql-rollback-unconfirmed",
                                "a deposed leader does not confirm the reads of a transaction that rolls back or fails,"
                                        + " and does not step down when partitioned",
                                "sql-register",
                                Rewrite.advice(GATE, "requireLatestState", Skip.ReturningNothing.class),
                                // Otherwise the leader usually steps down before it responds.
                                Rewrite.advice(ENGINE, "handleStepDownTimeout", Skip.ReturningNothing.class))
                        .under("partition-leader", 40),
                Mutant.of(
                        "sql-key-changed",
                        "a preempted insert commits with another key than the client received",
                        "sql-register",
                        Rewrite.advice(SQL + "write.WriteQueue", "idleNanos", LongIdle.class),
                        // the only direct call of row() adds the rowid to the hash
                        Rewrite.withoutCalls(SQL + "write.TransactionTranscript", "executeAndRecord", "row")));
    }

    static final class EveryFifth {
        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean skip(@Advice.Argument(0) long index) {
            return index % 5 == 0;
        }
    }

    static final class Ungated {
        @Advice.OnMethodExit
        static void unwrap(
                @Advice.Argument(0) Object executor,
                @Advice.Return(readOnly = false, typing = Assigner.Typing.DYNAMIC) Object gated) {
            gated = executor;
        }
    }

    static final class LongIdle {
        @Advice.OnMethodExit
        static void lengthen(@Advice.Return(readOnly = false) long nanos) {
            nanos = nanos > TimeUnit.MILLISECONDS.toNanos(1) ? TimeUnit.MINUTES.toNanos(1) : nanos;
        }
    }
}
