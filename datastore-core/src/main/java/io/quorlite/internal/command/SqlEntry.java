package io.quorlite.internal.command;

import org.jspecify.annotations.Nullable;

/**
 * The command in a log entry that changes one SQL database: a chunk of changed pages, or the statements in the log of
 * an earlier release.
 */
public sealed interface SqlEntry extends Command permits PageChunk, CommitGroup {
    /** Returns the id of the database. */
    long database();

    /**
     * Returns the sequence number of the commit group. A commit group takes effect only directly after the one with the
     * previous number.
     */
    long sequence();

    /** Returns whether this command completes its commit group. */
    boolean isLast();

    /**
     * Extracts the SQL command from a committed command, unwrapping a {@link Command.InTerm} command if its term
     * matches.
     *
     * @param term the Raft term of the log entry that contains {@code command}
     * @return null if the command is not an SQL command, or is valid only in another term
     */
    static @Nullable SqlEntry in(Command command, long term) {
        Command unwrapped = command instanceof InTerm bound && bound.term() == term ? bound.command() : command;
        return unwrapped instanceof SqlEntry sql ? sql : null;
    }
}
