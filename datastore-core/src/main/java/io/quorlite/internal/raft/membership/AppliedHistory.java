package io.quorlite.internal.raft.membership;

import io.quorlite.common.internal.Step;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.sofajraft.entity.LogId;
import io.quorlite.sofajraft.protobuf.Message;
import io.quorlite.sofajraft.rpc.RpcRequests.AppendEntriesRequest;
import io.quorlite.sofajraft.rpc.RpcRequests.InstallSnapshotRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Stops this member if a leader's log contradicts the entries that this member has applied. Raft rules that out, unless
 * a voter has forgotten acknowledged entries. SOFAJRaft would acknowledge the leader's entries without comparing their
 * terms. Thread-safe; uses the disk only after a conflict.
 *
 * <p>A marker file then keeps the member from starting, because a later snapshot would replace its data.
 */
public final class AppliedHistory {
    private static final String MARKER = "lost-writes";
    private static final String ADVICE = ". Another member was probably started from an older disk image. This member's"
            + " directory still has those writes; keep a copy. Then remove this member and add it again or, to"
            + " continue with its data instead, stop the other members and run: " + Step.of("recover force-single");

    private record Applied(long index, long term) {}

    private final Path directory;
    private final LongSupplier currentTerm;
    private final Consumer<Throwable> fatal;
    private volatile Applied last = new Applied(0, 0);

    /** @param currentTerm supplies the term in the vote file */
    public AppliedHistory(Path directory, LongSupplier currentTerm, Consumer<Throwable> fatal) {
        this.currentTerm = currentTerm;
        this.directory = directory;
        this.fatal = fatal;
    }

    /** Throws if the member with this Raft directory has found a conflict before. */
    public static void requireNoConflict(Path directory) throws HistoryConflictException {
        if (Files.exists(directory.resolve(MARKER))) {
            throw new HistoryConflictException(
                    "the cluster has lost committed writes, as recorded in " + directory.resolve(MARKER) + ADVICE);
        }
    }

    /** Lets the member start again, after its history has become the cluster's. */
    public static void clearConflict(Path directory) throws IOException {
        DurableFile.delete(directory.resolve(MARKER));
    }

    /** Records a committed entry before it is applied. Called at startup, and then only by the apply thread. */
    public void applying(long index, long term) {
        if (index > last.index() && term > 0) {
            last = new Applied(index, term);
        }
    }

    /** Returns the last entry that {@link #applying} has recorded, or index 0. */
    public LogId last() {
        Applied own = last;
        return new LogId(own.index(), own.term());
    }

    /** Returns whether a Raft request agrees with the applied entries. If not, stops this member. */
    public boolean admits(Message request) {
        if (request instanceof InstallSnapshotRequest install) {
            return admits(
                    install.getTerm(),
                    install.getMeta().getLastIncludedIndex(),
                    install.getMeta().getLastIncludedTerm());
        }
        if (request instanceof AppendEntriesRequest append) {
            long previous = append.getPrevLogIndex();
            boolean agrees = admits(append.getTerm(), previous, append.getPrevLogTerm());
            for (int i = 0; agrees && i < append.getEntriesCount() && previous + i < last.index(); i++) {
                agrees = admits(
                        append.getTerm(), previous + i + 1, append.getEntries(i).getTerm());
            }
            return agrees;
        }
        return true;
    }

    /**
     * Returns whether the leader of {@code leaderTerm} can have an entry of {@code term} at {@code index}. If not,
     * stops this member. Terms never decrease along a log, so the last applied entry is enough to decide.
     */
    public boolean admits(long leaderTerm, long index, long term) {
        Applied own = last; // read before the current term, which is then at least the term of the entry's commit
        boolean conflicts = (index <= own.index() && term > own.term()) || (index >= own.index() && term < own.term());
        if (!conflicts || leaderTerm < Math.max(own.term(), currentTerm.getAsLong())) {
            return true; // a deposed leader may lack committed entries
        }
        return stop("this member has applied entry " + own.index() + " of term " + own.term()
                + ", but the leader has entry " + index + " of term " + term);
    }

    /** Returns whether a request's leader has the same run as this member for each term. If not, stops this member. */
    public boolean admitsLeader(Message request, LeaderRuns runs) {
        if (request instanceof AppendEntriesRequest append) {
            return admitsLeader(append.getServerId(), append.getTerm(), runs);
        }
        return !(request instanceof InstallSnapshotRequest install)
                || admitsLeader(install.getServerId(), install.getTerm(), runs);
    }

    private boolean admitsLeader(String serverId, long leaderTerm, LeaderRuns runs) {
        long repeated = runs.repeatedTerm(serverId, leaderTerm);
        return repeated == 0
                || leaderTerm < currentTerm.getAsLong()
                || stop("term " + repeated + " has had two leaders, and this member has followed the other one");
    }

    /** Stops this member permanently, and returns false. */
    private boolean stop(String evidence) {
        HistoryConflictException conflict =
                new HistoryConflictException("the cluster has lost committed writes: " + evidence + ADVICE);
        try {
            DurableFile.replace(directory.resolve(MARKER), conflict.getMessage() + "\n");
        } catch (IOException e) {
            conflict.addSuppressed(e);
        }
        fatal.accept(conflict);
        return false;
    }
}
