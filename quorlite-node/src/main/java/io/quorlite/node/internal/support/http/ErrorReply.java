package io.quorlite.node.internal.support.http;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON form of an error, used both in admin API responses and in the machine-readable output of CLI commands. */
public record ErrorReply(
        String kind,
        String code,
        int exitCode,
        String message,
        @Nullable String hint,
        @Nullable List<Step> steps) {
    /**
     * Returns whether {@code code} and {@code message} are present. They are null if the parsed JSON was not an error
     * response from a node.
     */
    boolean isValid() {
        return code != null && message != null;
    }

    public static ErrorReply of(AgentException error) {
        return new ErrorReply(
                "Error",
                error.code(),
                error.kind().number(),
                String.valueOf(error.getMessage()),
                error.hint().isEmpty() ? null : error.hint().text(),
                Advice.stepsOf(error.text()));
    }

    public AgentException toException() {
        return new AgentException(
                ErrorKind.of(exitCode), code, Advice.received(message, steps), Advice.received(hint, steps));
    }

    /** Returns the HTTP status that corresponds to the kind of error. */
    public int status() {
        return switch (ErrorKind.of(exitCode)) {
            case USAGE -> code.equals("NOT_FOUND") ? 404 : 400;
            case TOKEN, IDENTITY -> 403;
            case REFUSED_UNSAFE, CONFLICT, OVERTAKEN -> 409;
            case VERSION_SKEW, PREFLIGHT -> 412;
            case UNREACHABLE, NO_LEADER -> 503;
            case TIMEOUT -> 504;
            case NO_SPACE -> 507;
            default -> 500;
        };
    }
}
