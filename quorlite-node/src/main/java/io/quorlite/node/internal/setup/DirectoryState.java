package io.quorlite.node.internal.setup;

/** The state of the member in a data directory. */
public sealed interface DirectoryState {
    /** No member has been here. The directory may have a configuration. */
    record Unused() implements DirectoryState {}

    /** The directory has only etcd's files. */
    record OfEtcd() implements DirectoryState {}

    /**
     * A join whose member has not started yet.
     *
     * @param admitted whether the cluster's response is stored completely
     */
    record Joining(boolean admitted) implements DirectoryState {}

    /** A node that holds a token with which to replace its own member. */
    record Rejoining() implements DirectoryState {}

    /**
     * A member with its store, which may be corrupt.
     *
     * @param clusterId 16 hexadecimal digits, or empty if unreadable
     * @param joining whether the join command has not seen the join complete
     */
    record Stored(String clusterId, boolean removed, boolean joining) implements DirectoryState {}

    /**
     * Traces of a member whose store cannot be opened.
     *
     * @param hadPeers whether the node knows other members
     * @param remains whether Raft files or databases are left, which may be newer than any backup
     */
    record Lost(boolean removed, boolean hadPeers, boolean remains) implements DirectoryState {}
}
