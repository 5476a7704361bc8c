package io.quorlite.server.internal.hrana;

import com.google.gson.JsonObject;
import io.quorlite.internal.support.Loggers;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.server.internal.http.HttpExchange;
import java.io.IOException;
import java.util.Arrays;
import java.util.Set;
import org.slf4j.Logger;

/** An error that a Hrana client receives. It has no stack trace, because most errors are routine. */
final class HranaException extends Exception {
    private static final long serialVersionUID = 1;
    private static final Logger LOG = Loggers.getLogger(HranaService.class);
    private static final int MESSAGE_LENGTH_MAX = 1_000;

    /**
     * The error codes from which a client decides whether it may retry. Such a code is repeated in the error message,
     * because some client libraries do not expose the code.
     */
    private static final Set<String> RETRY_CODES =
            Set.of("SQLITE_BUSY", "OUTCOME_UNKNOWN", "UNAVAILABLE", "SUSPECT_STATEMENT");

    private final String code;

    HranaException(String code, String message) {
        super(
                message.length() > MESSAGE_LENGTH_MAX ? message.substring(0, MESSAGE_LENGTH_MAX) + "…" : message,
                null,
                false,
                false);
        this.code = code;
    }

    static HranaException of(SessionException failure) {
        Condition condition = Arrays.stream(Condition.values())
                .filter(failure::is)
                .findFirst()
                .orElse(Condition.OTHER);
        return of(condition, failure.getMessage());
    }

    static HranaException of(Condition condition, String message) {
        String code = switch (condition) {
            case CONFLICT, TRANSACTION_FAILED -> "SQLITE_BUSY";
            case OUTCOME_UNKNOWN -> "OUTCOME_UNKNOWN";
            case SUSPECT_STATEMENT -> "SUSPECT_STATEMENT";
            case UNREACHABLE, CLOSED -> "UNAVAILABLE";
            case NO_DATABASE -> "NOT_FOUND";
            case UNIQUE, FOREIGN_KEY, NOT_NULL, CHECK, CONSTRAINT -> "SQLITE_CONSTRAINT";
            case CURSOR_ENDED -> "SQLITE_ABORT";
            case CANCELLED -> "SQLITE_INTERRUPT";
            case READ_ONLY -> "SQLITE_READONLY";
            case NO_SPACE -> "SQLITE_FULL";
            case NO_MEMORY -> "SQLITE_NOMEM";
            case TOO_LARGE -> "SQLITE_TOOBIG";
            case NOT_ALLOWED -> "SQLITE_AUTH";
            case DATATYPE, OUT_OF_RANGE -> "SQLITE_MISMATCH";
            case PARAMETERS -> "ARGS_INVALID";
            case DISK -> "SQLITE_IOERR";
            case CORRUPT -> "SQLITE_CORRUPT";
            case REFUSED, INVALID_URL, DATE_CLASS, SYNTAX, OTHER -> "SQLITE_ERROR";
        };
        return new HranaException(code, message);
    }

    static HranaException outOfMemory() {
        return of(
                Condition.NO_MEMORY,
                "the node has reached its memory limit for SQL requests and responses; retry later, or select fewer rows");
    }

    static HranaException streamClosed(String reason) {
        return new HranaException("STREAM_CLOSED", "the stream is closed; open a new one. Cause: " + reason);
    }

    /**
     * Returns the error for a request that stopped at an unknown point. Logs the cause, unless the connection failed or
     * the response buffer was full.
     */
    static HranaException endedEarly(Throwable cause) {
        if (cause instanceof IOException || cause instanceof JsonBuffer.FullException) {
            return of(
                    Condition.OUTCOME_UNKNOWN,
                    "the request ended early, and some statements may have been committed: " + cause.getMessage());
        }
        LOG.warn("an SQL request over HTTP failed", cause);
        return of(Condition.OUTCOME_UNKNOWN, "internal error; see the node's log");
    }

    String code() {
        return code;
    }

    String json() {
        return toJson().toString();
    }

    private JsonObject toJson() {
        JsonObject error = new JsonObject();
        error.addProperty("message", getMessage() + (RETRY_CODES.contains(code) ? " [" + code + "]" : ""));
        error.addProperty("code", code);
        return error;
    }

    /** Fails a whole HTTP request with this error. */
    void abort(HttpExchange exchange) {
        int status = switch (code) {
            case "UNAUTHORIZED" -> 401;
            case "SQLITE_AUTH" -> 403;
            case "NOT_FOUND" -> 404;
            case "OUTCOME_UNKNOWN" -> 500;
            case "UNAVAILABLE", "SQLITE_NOMEM" -> 503;
            default -> 400;
        };
        JsonObject error = toJson();
        error.addProperty("error", code + ": " + getMessage()); // libSQL's Go client shows only the "error" field
        exchange.abort(status, error.toString());
    }
}
