package io.quorlite.faults.mutants;

import java.util.List;
import java.util.function.LongSupplier;
import net.bytebuddy.asm.Advice;

/** Mutants (deliberately injected bugs) that break durability, the commit quorum or corruption detection. */
public final class LogMutants {
    private static final String LOG = "io.quorlite.internal.raft.log.";
    private static final String CHECKSUM = "io.quorlite.internal.kvstore.table.Checksum";

    private LogMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of(
                                "append-unsynced",
                                "entries are acknowledged before they are synced",
                                "append",
                                Rewrite.withoutCalls(LOG + "Segment", "append", "force"))
                        .under("power-all", 15),
                Mutant.of(
                                "vote-unsynced",
                                "a vote is granted before it is synced",
                                "register",
                                Rewrite.advice(LOG + "VoteStore", "save", Voting.class),
                                Rewrite.advice(LOG + "LocalDisk$LocalFile", "force", UnsyncedWhileVoting.class))
                        .under("power-all", 20),
                Mutant.of(
                                "commit-by-one",
                                "an entry commits as soon as one member has it",
                                "register",
                                Rewrite.advice(
                                        "io.quorlite.sofajraft.entity.Ballot", "isGranted", Skip.ReturningTrue.class))
                        .under("partition-leader", 20),
                Mutant.of(
                                "checkpoint-unsynced",
                                "the Raft log is compacted beyond the durable state of the database",
                                "append",
                                Rewrite.advice(
                                        "io.quorlite.internal.storage.sqlite.Checkpointer",
                                        "persist",
                                        NothingPersisted.class))
                        .under("power-all", 20),
                Mutant.of(
                                "database-unchecked",
                                "rows with a wrong checksum are served",
                                "kubernetes",
                                Rewrite.advice(CHECKSUM, "headMatches", Skip.ReturningTrue.class),
                                Rewrite.advice(CHECKSUM, "valueMatches", Skip.ReturningTrue.class))
                        .under("flip-database", 25));
    }

    /**
     * A thread-local flag that is set while a Raft vote is persisted, so that the injected bug skips only that fsync.
     */
    public static final class Votes {
        public static final ThreadLocal<Boolean> SAVING = ThreadLocal.withInitial(() -> false);

        private Votes() {}
    }

    static final class Voting {
        @Advice.OnMethodEnter
        static void begin() {
            Votes.SAVING.set(true);
        }

        @Advice.OnMethodExit(onThrowable = Throwable.class)
        static void end() {
            Votes.SAVING.set(false);
        }
    }

    static final class UnsyncedWhileVoting {
        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean skip() {
            return Votes.SAVING.get();
        }
    }

    static final class NothingPersisted {
        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean skip() {
            return true;
        }

        @Advice.OnMethodExit
        static void claim(
                @Advice.FieldValue("appliedIndex") LongSupplier applied,
                @Advice.Return(readOnly = false) long durable) {
            durable = applied.getAsLong();
        }
    }
}
