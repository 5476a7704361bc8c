package io.quorlite.jdbc.remote;

import io.quorlite.jdbc.session.SessionException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * One call to the host and the retrieval of its response. The call is delivered at most once, but its result may be
 * polled repeatedly. Not thread-safe. An interrupt sends a cancellation, and the thread keeps waiting for the response.
 */
final class Exchange {
    private static final long PAUSE_MILLIS = 50;

    private final Carrier carrier;
    private final long session;
    private final long number;
    private final long deadlineNanos;
    private final boolean hasDeadline;

    private boolean mayHaveArrived;
    private byte[] answer = {};
    private int have;
    private boolean failing;
    private long failingSinceNanos;
    private boolean interrupted;

    /**
     * Prepares one call.
     *
     * @param timeoutMillis how long to wait for the response; 0 for no limit
     */
    Exchange(Carrier carrier, long session, long number, int timeoutMillis) {
        this.carrier = carrier;
        this.session = session;
        this.number = number;
        this.hasDeadline = timeoutMillis > 0;
        this.deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    }

    /**
     * Sends {@code call} and returns its response. Returns null if the host does not know the session, in which case
     * the call had no effect.
     *
     * @throws CarrierException if the response cannot be obtained
     * @throws SessionException if the host rejected the call without running it
     * @throws MalformedMessageException if a reply is malformed
     */
    byte @Nullable [] run(byte[] call) throws CarrierException, SessionException {
        byte[] message = call;
        try {
            while (true) {
                Reply reply = reply(message);
                if (reply != null) {
                    if (reply.kind() == Reply.Kind.NO_SESSION && !mayHaveArrived) {
                        return null;
                    }
                    if (isLast(reply)) {
                        return answer;
                    }
                    mayHaveArrived = true;
                }
                message = mayHaveArrived ? Ask.more(session, number, carrier.waitMillis(), have) : call;
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Sends a message and waits for its reply. Returns null if either was lost and the caller should retry. */
    private @Nullable Reply reply(byte[] message) throws CarrierException {
        try {
            Reply reply = Reply.decode(await(carrier.ask(message)));
            failing = false;
            return reply;
        } catch (CarrierException e) {
            mayHaveArrived |= e.mayHaveArrived();
            long now = System.nanoTime();
            failingSinceNanos = failing ? failingSinceNanos : now;
            failing = true;
            boolean over = hasDeadline && now - deadlineNanos >= 0
                    || now - failingSinceNanos >= TimeUnit.MILLISECONDS.toNanos(carrier.patienceMillis());
            if (over) {
                throw new CarrierException(mayHaveArrived, e.getMessage());
            }
            pause();
            return null;
        }
    }

    /** Processes a reply, and returns whether the response is now complete. */
    private boolean isLast(Reply reply) throws CarrierException, SessionException {
        SessionException refusal = reply.refusal();
        if (refusal != null && !mayHaveArrived) {
            throw refusal;
        }
        return switch (reply.kind()) {
            case RUNNING -> false;
            case ANSWER -> {
                add(reply.part(), reply.length());
                yield have == answer.length;
            }
            case NEVER_CAME -> throw new CarrierException(false, "the request did not reach the server");
            case NO_SESSION -> throw new CarrierException(true, "the session ended before the response was received");
            case GONE, REFUSED -> throw new CarrierException(true, "the response was lost");
        };
    }

    private void add(byte[] part, int length) {
        if (have == 0) {
            answer = part.length == length ? part : new byte[length];
        }
        if (length != answer.length || part.length == 0 || part.length > length - have) {
            throw new MalformedMessageException("the chunks of a response have inconsistent lengths");
        }
        if (part != answer) {
            System.arraycopy(part, 0, answer, have, part.length);
        }
        have += part.length;
    }

    private byte[] await(CompletableFuture<byte[]> reply) throws CarrierException {
        while (true) {
            try {
                return hasDeadline
                        ? reply.get(Math.max(0, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS)
                        : reply.get();
            } catch (InterruptedException e) {
                interrupted = true;
                var unused = carrier.ask(Ask.cancel(session, number));
            } catch (TimeoutException e) {
                throw new CarrierException(true, "timed out waiting for the database to respond");
            } catch (ExecutionException e) {
                throw e.getCause() instanceof CarrierException lost
                        ? lost
                        : new CarrierException(true, String.valueOf(e.getCause()));
            }
        }
    }

    private void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        } catch (InterruptedException e) {
            interrupted = true;
        }
    }
}
