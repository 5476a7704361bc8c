package io.quorlite.agent.refusal;

/** The process's exit codes. Each has one meaning, and they are a stable part of the interface. */
public enum ExitCode {
    OK(0),
    /** An unexpected error; see the log. */
    INTERNAL_ERROR(1),
    /** The command line or the configuration is invalid. */
    USAGE(2),
    /** The node is not running or is unreachable. */
    UNREACHABLE(3),
    /** There is no leader or no quorum. */
    NO_LEADER(4),
    /** Refused because it would be unsafe. */
    REFUSED_UNSAFE(5),
    /** A token or other credential was rejected. */
    TOKEN(6),
    /** The peer's identity could not be verified, for example by its certificate or CA pin. */
    IDENTITY(7),
    /** The operation timed out, and its outcome is unknown. */
    TIMEOUT(8),
    /** Something with that name, or another cluster's data, already exists. */
    CONFLICT(9),
    /** The versions are incompatible. */
    VERSION_SKEW(10),
    /** Data failed verification. */
    CORRUPTION(11),
    /**
     * The cluster works but is degraded. Used by {@code status}, by checks, and by commands that act on all members.
     */
    DEGRADED(12),
    /** The host does not meet a node's requirements. */
    PREFLIGHT(13),
    /** The disk or the quota is exhausted. */
    NO_SPACE(14),
    /** The operation conflicted with a concurrent change. It had no effect and is safe to retry. */
    OVERTAKEN(15),
    INTERRUPTED(130);

    private final int number;

    ExitCode(int number) {
        this.number = number;
    }

    /** Returns the numeric exit status. */
    public int number() {
        return number;
    }

    /** Returns the exit code with the given number, or {@link #INTERNAL_ERROR} if the number is unknown. */
    public static ExitCode of(int number) {
        for (ExitCode code : values()) {
            if (code.number == number) {
                return code;
            }
        }
        return INTERNAL_ERROR;
    }
}
