package io.quorlite.faults.history;

import org.jspecify.annotations.Nullable;

/**
 * One call, from invocation to completion. Immutable.
 *
 * <p>The indexes are history line numbers and define the real-time order. The invocation is recorded before sending and
 * the completion after receiving, so {@code a.returnIndex < b.callIndex} means that a completed before b began. A call
 * of unknown outcome has the return index {@link #NEVER}.
 *
 * @param response the response if the call succeeded, otherwise null
 * @param failure the failure; null if the call succeeded or was still in flight when the run ended
 */
public record Operation(
        int process,
        String node,
        RecordedRequest request,
        int callIndex,
        long callNanos,
        int returnIndex,
        long returnNanos,
        CallOutcome outcome,
        @Nullable Response response,
        @Nullable Failure failure) {
    /** The return index of a call of unknown outcome, which may take effect at any time after its invocation. */
    public static final int NEVER = Integer.MAX_VALUE;

    public boolean isOk() {
        return outcome == CallOutcome.OK;
    }

    public boolean isInfo() {
        return outcome == CallOutcome.INFO;
    }

    public boolean isFail() {
        return outcome == CallOutcome.FAIL;
    }

    /** Returns the response. The call must have succeeded. */
    public Response answer() {
        if (response == null) {
            throw new IllegalStateException("the call has no response: " + this);
        }
        return response;
    }

    /** Returns whether the call definitely failed, with this kind of failure. */
    public boolean failedWith(Failure.Kind kind) {
        return isFail() && failure != null && failure.kind() == kind;
    }

    @Override
    public String toString() {
        String end = response != null ? response.toString() : failure == null ? "never returned" : failure.toString();
        return "process " + process + " at " + node + " line " + (callIndex + 1) + ": " + request + " -> " + outcome
                + " " + end;
    }
}
