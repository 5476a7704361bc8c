package io.quorlite.node.internal.support.error;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.raft.membership.HistoryConflictException;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.InsufficientSpaceException;
import io.quorlite.internal.support.CertificateDates;
import io.quorlite.internal.support.Futures;
import io.quorlite.members.VersionSkewException;
import io.quorlite.replication.CorruptLogException;
import io.quorlite.replication.DiskFullException;
import io.quorlite.replication.RemovedFromClusterException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts exceptions to user-facing messages and kinds. A message lists each cause once; stack traces are left to the
 * log.
 */
public final class ErrorTranslator {

    private ErrorTranslator() {}

    /**
     * Converts any failure to an {@link AgentException}. If the failure already is one, possibly wrapped by a future,
     * that exception is returned unchanged.
     */
    public static AgentException toAgentException(Throwable failure) {
        Throwable cause = Futures.unwrap(failure);
        return cause instanceof AgentException error ? error : new AgentException(kind(cause), advice(cause));
    }

    public static ErrorKind kind(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof AgentException error) {
                return error.kind();
            }
            if (cause instanceof CorruptLogException || cause instanceof CorruptDatabaseException) {
                return ErrorKind.CORRUPTION;
            }
            if (cause instanceof DiskFullException || cause instanceof InsufficientSpaceException) {
                return ErrorKind.NO_SPACE;
            }
            if (cause instanceof VersionSkewException) {
                return ErrorKind.VERSION_SKEW;
            }
            if (cause instanceof RemovedFromClusterException || cause instanceof HistoryConflictException) {
                return ErrorKind.CONFLICT;
            }
        }
        return ErrorKind.INTERNAL_ERROR;
    }

    /** Returns whether the datastore has reported corrupt files. */
    public static boolean isCorruption(Throwable failure) {
        return !(failure instanceof AgentException) && kind(failure) == ErrorKind.CORRUPTION;
    }

    /** Returns the text of {@link #describe} with the steps of all causes. */
    public static Advice advice(Throwable failure) {
        // The store's exceptions are API types, so they show their steps only as text.
        Advice described = Advice.stored(describe(failure));
        List<Step> steps = new ArrayList<>(described.steps());
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            steps.addAll(Advice.of(cause).steps());
        }
        return new Advice(described.text(), steps);
    }

    public static String describe(Throwable failure) {
        StringBuilder text = new StringBuilder();
        String last = "";
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = message(cause);
            if (!last.contains(message)) {
                text.append(text.isEmpty() ? "" : ": ").append(message);
                last = message;
            }
        }
        if (last.endsWith("Cannot assign requested address")) {
            text.append(". This host does not have that address. If the addresses of an existing cluster have changed:"
                    + " " + Step.of("recover set-addresses"));
        }
        CertificateDates.explain(failure).ifPresent(clock -> text.append(": ").append(clock));
        return text.toString();
    }

    private static String message(Throwable cause) {
        String message = cause.getMessage();
        if (message == null) {
            return cause.getClass().getSimpleName();
        }
        // The messages of these exceptions contain only the path.
        return cause instanceof AccessDeniedException
                ? "permission denied: " + message
                : cause instanceof NoSuchFileException
                        ? "no such file or directory: " + message
                        : cause instanceof FileAlreadyExistsException
                                ? message + " already exists"
                                : cause instanceof DirectoryNotEmptyException ? message + " is not empty" : message;
    }
}
