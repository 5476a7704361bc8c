package io.quorlite.agent.refusal;

/**
 * Marks the host on which a suggested command is to be run. The CLI adds the user's {@code --data-dir} or
 * {@code --endpoint} to each suggested command, unless the command is marked for another host. The mark is part of the
 * text, so it passes through the admin API and does not depend on the wording around it.
 */
public final class Suggestion {
    private static final String MARK_END = "] ";

    /** The words before such a command in the warnings that a node of release 0.2 returns. */
    private static final String MARK_OF_0_2 = "on each node: ";

    private Suggestion() {}

    /**
     * Returns a command for another host, such as {@code [on a member] node-agent add-node}.
     *
     * @param host a node's name, or a description such as "each node"
     * @param arguments the command line after {@code node-agent}
     */
    public static String on(String host, String arguments) {
        return "[on " + host + MARK_END + "node-agent " + arguments;
    }

    /** Returns whether the command that starts at {@code index} of {@code text} is marked for another host. */
    public static boolean isForAnotherHost(String text, int index) {
        return text.startsWith(MARK_END, index - MARK_END.length())
                || text.regionMatches(true, index - MARK_OF_0_2.length(), MARK_OF_0_2, 0, MARK_OF_0_2.length());
    }
}
