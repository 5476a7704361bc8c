package io.quorlite.benchmarks.sql;

/**
 * The Quorlite members that benchmark clients connect to. dqlite's clients always connect to its leader, as its own
 * library does.
 */
enum ClientPlacement {
    LEADER,
    FOLLOWER,
    /**
     * Clients are spread evenly over all members, like an application with one process on each host. A remote client's
     * URL lists all members, its own first, so the driver connects to the leader.
     */
    ALL,
    /**
     * Clients use stale reads, which a member serves without a quorum. Remote clients connect to the leader, as
     * dqlite's do; embedded clients use a follower.
     */
    STALE
}
