package io.quorlite.node.internal.support.error;

/** The class of an error. The admin API sends its number, which is stable across releases. */
public enum ErrorKind {
    /** The command failed with an unexpected error; the node's log may have details. */
    INTERNAL_ERROR(1),
    /** The command line or the configuration is invalid. */
    USAGE(2),
    /** The node is not running or is unreachable. */
    UNREACHABLE(3),
    /** The cluster has no leader or no quorum. */
    NO_LEADER(4),
    /** A safety check refused the operation, for example because it could lose quorum or data. */
    REFUSED_UNSAFE(5),
    /** A join token, password, passphrase or other credential was rejected. */
    TOKEN(6),
    /**
     * A TLS identity check failed: for example, a certificate could not be loaded or verified, or the CA did not match
     * the join token's fingerprint.
     */
    IDENTITY(7),
    /** The operation timed out, and its outcome is unknown. */
    TIMEOUT(8),
    /**
     * The operation conflicts with existing state: for example, the name or file already exists, or the data directory
     * belongs to another cluster.
     */
    CONFLICT(9),
    /** The Quorlite versions involved, such as those of a joining node and the cluster, are incompatible. */
    VERSION_SKEW(10),
    /** Data is corrupt or failed verification, for example a backup, a database or the Raft log. */
    CORRUPTION(11),
    /**
     * The cluster works but is degraded ({@code status}), a check produced warnings, or a command such as
     * {@code defrag} did not complete on every member.
     */
    DEGRADED(12),
    /** A preflight check failed: the host does not meet the requirements for running or upgrading a node. */
    PREFLIGHT(13),
    /** The disk is full, the storage quota is exceeded, or the keys do not fit into the node's heap. */
    NO_SPACE(14),
    /** The operation conflicted with a concurrent change. It had no effect and is safe to retry. */
    OVERTAKEN(15),
    INTERRUPTED(130);

    private final int number;

    ErrorKind(int number) {
        this.number = number;
    }

    /** Returns the number that the admin API sends. */
    public int number() {
        return number;
    }

    /** Returns the kind with the given number, or {@link #INTERNAL_ERROR} if the number is unknown. */
    public static ErrorKind of(int number) {
        for (ErrorKind code : values()) {
            if (code.number == number) {
                return code;
            }
        }
        return INTERNAL_ERROR;
    }
}
