package io.quorlite.node.internal.support.error;

/**
 * An expected failure of a {@code node-agent} command or admin API request. It has a message for the user, an optional
 * hint, a process exit code and a machine-readable error code.
 */
public final class AgentException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final ExitCode exitCode;
    private final String code;
    private final String hint;

    public AgentException(ExitCode exitCode, String message) {
        this(exitCode, exitCode.name(), message, "");
    }

    /**
     * Creates an error.
     *
     * @param code a machine-readable identifier that is more specific than the exit code
     * @param hint the suggested remedy, or empty if the message includes it
     */
    public AgentException(ExitCode exitCode, String code, String message, String hint) {
        super(message, null, false, false);
        this.exitCode = exitCode;
        this.code = code;
        this.hint = hint;
    }

    public ExitCode exitCode() {
        return exitCode;
    }

    public String code() {
        return code;
    }

    public String hint() {
        return hint;
    }

    /** Returns the text to display: the message, followed by the hint if there is one. */
    public String text() {
        return hint.isEmpty() ? message() : message() + "\n" + hint;
    }

    private String message() {
        String message = getMessage();
        return message == null ? "" : message;
    }
}
