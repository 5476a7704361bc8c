package io.quorlite.datastore.internal.replication;

import io.quorlite.replication.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The state machine that the replicated log drives. Unless documented otherwise, its methods are called from a single
 * apply thread, and any exception stops the node, because a stopped replica is safe and a wrong one is not.
 */
public interface Replica {
    /** Returns the index of the last applied entry, or 0 if there is none. Callable from any thread. */
    long appliedIndex();

    /** Returns the term of the last applied entry. Callable from any thread. */
    long appliedTerm();

    /**
     * Returns the log index up to which all of the replica's databases have applied every entry. After a crash, an SQL
     * database may lag behind the key-value store, so this index can be below {@link #appliedIndex()}. Replication
     * delivers every committed entry above this index to the replica. Callable from any thread.
     */
    default long completeIndex() {
        return appliedIndex();
    }

    /**
     * Reports that the log is compacted up to and including {@code index}. Called at startup, before any entries are
     * delivered.
     */
    default void logBegins(long index) {}

    /**
     * Applies committed entries in order. Entries at or below {@link #completeIndex()} may come again after a restart
     * or an installed snapshot and must be skipped.
     */
    void apply(List<CommittedEntry> entries);

    /** Called when this member has become the leader in {@code term} and has applied all entries of earlier terms. */
    void leadershipGained(long term);

    /** Called when this member is no longer the leader. */
    void leadershipLost();

    /**
     * Called when the known leader changes; {@code leaderId} is 0 if there is none. May be called on any thread; must
     * not block.
     */
    void leaderChanged(long leaderId, long term);

    /** Called when the committed membership changes. */
    void membersChanged(List<Member> members);

    /**
     * Waits until all of the replica's databases, including those that apply entries asynchronously, have applied the
     * entries up to {@code index}. To make those entries durable, call this method and then {@link #persist}.
     */
    default void awaitDone(long index) {}

    /**
     * Makes the state durable: on return, every entry applied before the call survives a power loss. Called from a
     * background thread, concurrently with {@link #apply}.
     *
     * @return the index up to which the database is durable
     */
    long persist() throws IOException;

    /**
     * Writes a snapshot of the database for another member to {@code target}, a file that does not exist yet. Called
     * from a background thread, concurrently with {@link #apply}.
     */
    DatabaseCopy copyTo(Path target) throws IOException;

    /**
     * Replaces the database with the snapshot file {@code copy}, which has been fully received, verified against its
     * checksum and synced. The replacement is durable on return. Its applied index may be higher than the index in the
     * leader's InstallSnapshot request.
     */
    void install(Path copy) throws IOException;

    /**
     * Returns whether there is disk space for more entries. While there is none, this member rejects the leader's
     * entries and the cluster continues without it; it catches up once there is space. May be called on any thread;
     * must not block.
     */
    default boolean hasRoom() {
        return true;
    }

    /**
     * Returns whether {@link #apply} is replacing all data, which takes long without being a stall. May be called on
     * any thread; must not block.
     */
    default boolean isLoading() {
        return false;
    }

    /**
     * Handles a request that a member sent to this leader with {@code Replication.askLeader}. May be called on any
     * thread; must not block.
     */
    CompletableFuture<byte[]> answer(byte[] request);

    /** Reports a fatal error: the member must stop serving and halt. May be called on any thread. */
    void fatal(Throwable cause);
}
