package io.quorlite.testing;

import org.jspecify.annotations.Nullable;

/**
 * The failure of a test that could not read the state that it checks, because a node was unreachable, had no leader or
 * responded too late. After this error, the build may rerun a timing-dependent ({@link RealTime}) test, even if it
 * failed in a safety check ({@link SafetyVerdict}). Never throw it after a read has returned a wrong result.
 */
public final class InconclusiveError extends AssertionError {
    public InconclusiveError(String message) {
        super(message);
    }

    public InconclusiveError(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
