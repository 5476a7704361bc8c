package io.quorlite.agent.data.migration;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Classifies the gRPC error of a failed etcd call. */
record FailedCall(String address, StatusRuntimeException error) {
    /** Returns whether the error is transient (server unreachable or no leader), so that a retry may succeed. */
    boolean isTransient() {
        return error.getStatus().getCode() == Status.Code.UNAVAILABLE && !isTlsError();
    }

    private boolean isTlsError() {
        return Stream.iterate(error.getCause(), Objects::nonNull, Throwable::getCause)
                .anyMatch(SSLException.class::isInstance);
    }

    /** Converts the error to a user-facing exception with an exit code and a hint. */
    AgentException toException() {
        String text = errorText();
        if (text.equals("etcdserver: user name is empty") || text.startsWith("etcdserver: authentication failed")) {
            return new AgentException(
                    ErrorKind.TOKEN,
                    "NOT_ALLOWED",
                    address + " requires a valid user and password: " + text,
                    "Use --source-user for import or --target-user for export.");
        }
        return switch (error.getStatus().getCode()) {
            case UNAVAILABLE ->
                isTlsError()
                        ? new AgentException(
                                ErrorKind.IDENTITY, "TLS", "TLS connection to " + address + " failed: " + text, "")
                        : new AgentException(
                                ErrorKind.UNREACHABLE, "UNREACHABLE", address + " is not reachable: " + text, "");
            case DEADLINE_EXCEEDED ->
                new AgentException(ErrorKind.TIMEOUT, "TIMEOUT", "The request to " + address + " timed out", "");
            case UNAUTHENTICATED, PERMISSION_DENIED ->
                new AgentException(ErrorKind.TOKEN, "NOT_ALLOWED", address + " denied access: " + text, "");
            case RESOURCE_EXHAUSTED ->
                new AgentException(
                        ErrorKind.NO_SPACE,
                        "NO_SPACE",
                        address + " rejected the request because a resource limit was reached: " + text,
                        "");
            case OUT_OF_RANGE ->
                new AgentException(
                        ErrorKind.CORRUPTION,
                        "COMPACTED",
                        address + " compacted the revision that was being read: " + text,
                        "Kubernetes API servers compact every five minutes. Stop them, then run the command again"
                                + " to resume the copy.");
            default -> new AgentException(ErrorKind.INTERNAL_ERROR, address + ": " + text);
        };
    }

    private String errorText() {
        Throwable cause = rootCause();
        String description = error.getStatus().getDescription();
        String text = cause != null && cause.getMessage() != null
                // strip the system call's name and error number
                ? cause.getMessage().replaceFirst("^finishConnect.*: ", "")
                : description == null ? error.getStatus().getCode().name().toLowerCase(Locale.ROOT) : description;
        return text.lines().findFirst().orElse("");
    }

    /** Returns the root cause, or null if the error has no cause. */
    private @Nullable Throwable rootCause() {
        Throwable cause = error.getCause();
        while (cause != null && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }
}
