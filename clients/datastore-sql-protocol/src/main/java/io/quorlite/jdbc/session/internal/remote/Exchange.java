package io.quorlite.jdbc.session.internal.remote;

import io.quorlite.jdbc.session.SessionException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The client side of one remote SQL call: sends the call to the server ({@link SessionHost}) and collects the response.
 * The call is delivered at most once, but the client may poll for the response repeatedly. If the waiting thread is
 * interrupted, it sends a cancellation and keeps waiting for the response. Not thread-safe.
 */
final class Exchange {
    private static final long PAUSE_MILLIS = 50;

    private final SqlTransport transport;
    private final long session;
    private final long number;
    private final long deadlineNanos;
    private final boolean hasDeadline;

    private boolean mayHaveArrived;
    private byte[] response = {};
    private int receivedBytes;
    private boolean failing;
    private long failingSinceNanos;
    private boolean interrupted;

    /**
     * Prepares one remote SQL call without sending it.
     *
     * @param timeoutMillis how long to wait for the response; 0 for no limit
     */
    Exchange(SqlTransport transport, long session, long number, int timeoutMillis) {
        this.transport = transport;
        this.session = session;
        this.number = number;
        this.hasDeadline = timeoutMillis > 0;
        this.deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    }

    /**
     * Sends {@code call} to the server and returns the complete response. Returns null if the server does not know the
     * session, in which case the call had no effect.
     *
     * @throws SqlTransportException if the response cannot be obtained
     * @throws SessionException if the server rejected the call without running it
     * @throws MalformedMessageException if a reply is malformed
     */
    byte @Nullable [] run(byte[] call) throws SqlTransportException, SessionException {
        byte[] message = call;
        try {
            while (true) {
                Reply reply = reply(message);
                if (reply != null) {
                    if (reply.kind() == Reply.Kind.NO_SESSION && !mayHaveArrived) {
                        return null;
                    }
                    if (isLast(reply)) {
                        return response;
                    }
                    mayHaveArrived = true;
                }
                message = mayHaveArrived
                        ? RemoteRequest.more(session, number, transport.waitMillis(), receivedBytes)
                        : call;
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Sends a message to the server and waits for the reply. Returns null if the message or the reply was lost and the
     * caller should retry.
     */
    private @Nullable Reply reply(byte[] message) throws SqlTransportException {
        try {
            Reply reply = Reply.decode(await(
                    mayHaveArrived
                            ? transport.send(message)
                            : transport.sendCall(RemoteRequest.callId(session, number), message)));
            failing = false;
            return reply;
        } catch (SqlTransportException e) {
            mayHaveArrived |= e.mayHaveArrived();
            long now = System.nanoTime();
            failingSinceNanos = failing ? failingSinceNanos : now;
            boolean deliberate = e.isDeliberate() && !failing;
            failing = true;
            boolean timedOut = hasDeadline && now - deadlineNanos >= 0
                    || now - failingSinceNanos >= TimeUnit.MILLISECONDS.toNanos(transport.retryMillis());
            if (timedOut) {
                throw deliberate ? e : new SqlTransportException(mayHaveArrived, e.getMessage());
            }
            pause();
            return null;
        }
    }

    /**
     * Processes one reply from the server, which may carry a chunk of the call's response. Returns whether all chunks
     * of the response have now been received.
     */
    private boolean isLast(Reply reply) throws SqlTransportException, SessionException {
        SessionException rejection = reply.rejection();
        if (rejection != null && !mayHaveArrived) {
            throw rejection;
        }
        return switch (reply.kind()) {
            case RUNNING -> false;
            case ANSWER -> {
                add(reply.part(), reply.length());
                yield receivedBytes == response.length;
            }
            case NEVER_CAME -> throw new SqlTransportException(false, "the request did not reach the server");
            case NO_SESSION ->
                throw new SqlTransportException(true, "the session ended before the response was received");
            case GONE, REFUSED -> throw new SqlTransportException(true, "the response was lost");
        };
    }

    private void add(byte[] part, int length) {
        if (receivedBytes == 0) {
            response = part.length == length ? part : new byte[length];
        }
        if (length != response.length || part.length == 0 || part.length > length - receivedBytes) {
            throw new MalformedMessageException("the chunks of a response have inconsistent lengths");
        }
        if (part != response) {
            System.arraycopy(part, 0, response, receivedBytes, part.length);
        }
        receivedBytes += part.length;
    }

    private byte[] await(CompletableFuture<byte[]> reply) throws SqlTransportException {
        while (true) {
            try {
                return transport.await(
                        reply, hasDeadline ? Math.max(0, deadlineNanos - System.nanoTime()) : Long.MAX_VALUE);
            } catch (InterruptedException e) {
                interrupted = true;
                var unused = transport.send(RemoteRequest.cancel(session, number));
            } catch (TimeoutException e) {
                throw new SqlTransportException(true, "timed out waiting for the database to respond");
            } catch (ExecutionException e) {
                throw e.getCause() instanceof SqlTransportException lost
                        ? lost
                        : new SqlTransportException(true, String.valueOf(e.getCause()));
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
