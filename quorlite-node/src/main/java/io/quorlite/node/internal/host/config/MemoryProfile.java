package io.quorlite.node.internal.host.config;

/**
 * The set of JVM options that the launcher selected for a node, from {@code NODE_AGENT_PROFILE} or the memory limit.
 */
public final class MemoryProfile {
    private MemoryProfile() {}

    /** Returns {@code small} or {@code standard}, or {@code none} if the launcher did not start this JVM as a node. */
    public static String current() {
        return System.getProperty("node.agent.profile", "none");
    }
}
