package io.quorlite.benchmarks.sql;

/**
 * The Quorlite members that benchmark clients connect to. dqlite's clients always connect to its leader, as its own
 * library does.
 */
enum ClientPlacement {
    LEADER,
    FOLLOWER,
    /** All members in rotation, like an application with one process on each host. */
    ALL,
    /** Any member, with stale reads that it serves locally. */
    STALE
}
