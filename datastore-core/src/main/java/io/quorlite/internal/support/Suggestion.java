package io.quorlite.internal.support;

import java.nio.file.Path;

/**
 * Builds the parts of a command that a message suggests. Arguments are quoted, so that the user can paste the command,
 * and so that the CLI leaves their text unchanged.
 *
 * <p>A command for another host has a prefix such as {@code [on a member]}. The CLI adds the user's {@code --data-dir}
 * or {@code --endpoint} to every suggested command that lacks this prefix. The prefix is part of the message text, so
 * it also works for errors that arrive through the admin API.
 */
public final class Suggestion {
    private static final String MARK_END = "] ";

    private Suggestion() {}

    /**
     * Returns a command for another host, such as {@code [on a member] node-agent add-node}.
     *
     * @param host a node's name, or a description such as "each node"
     * @param arguments the command line after {@code node-agent}
     */
    public static String on(String host, String arguments) {
        return on(host, "node-agent", arguments);
    }

    /** Returns a command for another host, with the program name that the user typed. */
    public static String on(String host, String program, String arguments) {
        return "[on " + host + MARK_END + program + " " + arguments;
    }

    /**
     * Returns whether the suggested command that starts at {@code index} of {@code text} is meant for another host,
     * that is, it follows a prefix such as {@code [on a member]}.
     */
    public static boolean isForAnotherHost(String text, int index) {
        return text.startsWith(MARK_END, index - MARK_END.length());
    }

    /** Returns the option that selects the node in {@code directory}, with a leading space. */
    public static String dataDir(Path directory) {
        return " --data-dir " + quoted(directory.toString());
    }

    /** Quotes a word for a POSIX shell if necessary. */
    public static String quoted(String word) {
        return word.matches("[\\p{L}\\p{N}._/:@%+,=~\\[\\]-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
