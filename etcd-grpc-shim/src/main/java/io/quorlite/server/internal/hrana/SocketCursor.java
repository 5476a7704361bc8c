package io.quorlite.server.internal.hrana;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.server.internal.hrana.HranaRequest.Step;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A cursor on a WebSocket. The event loop adds the client's fetch requests, and the thread that runs the batch fills
 * them with entries. That thread waits while there is no fetch request, as it does for a slow reader over HTTP.
 */
final class SocketCursor {
    /** The time that a client has to fetch further entries before the cursor fails. */
    private static final long FETCH_SECONDS_MAX = 30;

    /** The size at which a response is sent, even if the client has requested more entries. */
    private static final int RESPONSE_BYTES = 256 << 10;

    private record Fetch(SocketResponse response, long entriesMax) {}

    private final Queue<Fetch> fetches = new ArrayDeque<>(); // guarded by this, like the next four fields
    private boolean closed;
    private boolean ended;
    private boolean sending;
    private @Nullable HranaException failure;

    private @Nullable Fetch filling; // confined to the thread that runs the batch, like the next field
    private long entries;

    synchronized void fetch(SocketResponse response, long entriesMax) {
        response.out().raw("{\"type\":\"fetch_cursor\",\"entries\":[");
        fetches.add(new Fetch(response, entriesMax));
        notifyAll();
        if (ended) {
            end(failure);
        }
    }

    /** Closes the cursor. Its batch stops after serving the fetch requests that have already arrived. */
    synchronized void close() {
        closed = true;
        notifyAll();
    }

    /**
     * Runs the batch. Blocks.
     *
     * @param entry the buffer to which {@code call} writes
     * @return whether the stream may continue, which it may not if steps were left out
     */
    boolean run(HranaCall call, List<Step> steps, JsonBuffer entry) {
        HranaException error = null;
        try {
            call.cursor(steps, () -> add(entry));
        } catch (IOException e) {
            error = HranaException.of(Condition.CURSOR_ENDED, "the cursor ended early: " + e.getMessage());
        } catch (RuntimeException | Error e) {
            finish(HranaException.endedEarly(e));
            return false;
        }
        finish(error);
        return error == null || steps.size() == 1;
    }

    private void add(JsonBuffer entry) throws IOException {
        Fetch fetch = filling;
        while (fetch == null) {
            fetch = nextFetch();
            if (fetch.entriesMax == 0) {
                send(fetch, false);
                fetch = null;
            }
        }
        filling = fetch;
        JsonBuffer out = fetch.response.out();
        int start = out.size();
        try {
            out.raw(entries == 0 ? "" : ",").append(entry);
        } catch (JsonBuffer.FullException e) {
            out.truncate(start);
            throw e;
        }
        entry.truncate(0);
        if (++entries >= fetch.entriesMax || out.size() >= RESPONSE_BYTES) {
            filling = null;
            entries = 0;
            send(fetch, false);
        }
    }

    /** Waits until there is a fetch request, and the socket has taken the previous response. */
    private synchronized Fetch nextFetch() throws IOException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(FETCH_SECONDS_MAX);
        try {
            while (sending || fetches.isEmpty()) {
                long nanos = deadline - System.nanoTime();
                if (sending) {
                    wait(); // no timeout: the socket is closed if the client stops reading
                    deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(FETCH_SECONDS_MAX);
                } else if (closed || nanos <= 0) {
                    throw new IOException(
                            closed ? "it was closed" : "it was not fetched for " + FETCH_SECONDS_MAX + " seconds");
                } else {
                    TimeUnit.NANOSECONDS.timedWait(this, nanos);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the server is stopping", e);
        }
        return fetches.remove();
    }

    private void send(Fetch fetch, boolean done) {
        setSending(true);
        var unused = fetch.response.sent().thenRun(() -> setSending(false));
        try {
            fetch.response.out().raw("],\"done\":" + done + "}");
        } catch (JsonBuffer.FullException e) {
            fetch.response.fail(HranaException.endedEarly(e));
            return;
        }
        fetch.response.send();
    }

    private synchronized void setSending(boolean value) {
        sending = value;
        notifyAll();
    }

    private void finish(@Nullable HranaException error) {
        if (filling != null) {
            send(filling, error == null);
        }
        end(error);
    }

    /**
     * Ends the cursor: pending and later fetch requests get its outcome as their response. Only the first call sets
     * that outcome.
     *
     * @param error why the batch did not run to its end; null if it did
     */
    synchronized void end(@Nullable HranaException error) {
        failure = ended ? failure : error;
        ended = true;
        for (Fetch fetch = fetches.poll(); fetch != null; fetch = fetches.poll()) {
            if (failure == null) {
                send(fetch, true);
            } else {
                fetch.response.fail(failure);
            }
        }
    }
}
