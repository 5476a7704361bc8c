package io.quorlite.benchmarks.sql;

/**
 * The Quorlite members that benchmark clients connect to. dqlite's clients always connect to its leader, as its own
 * library does.
 */
enum ClientPlacement {
    LEADER,
    FOLLOWER,
    /** Clients are spread evenly over all members, like an application with one process on each host. */
    ALL,
    /** Clients connect to any member and use stale reads, which that member serves locally. */
    STALE
}
