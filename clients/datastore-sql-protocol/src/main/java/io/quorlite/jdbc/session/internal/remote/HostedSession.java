package io.quorlite.jdbc.session.internal.remote;

import io.quorlite.common.internal.ByteWriter;
import io.quorlite.common.internal.TooLongException;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.internal.RequestEffects;
import io.quorlite.jdbc.session.internal.remote.SessionCall.Commit;
import io.quorlite.jdbc.session.internal.remote.SessionCall.Describe;
import io.quorlite.jdbc.session.internal.remote.SessionCall.Execute;
import io.quorlite.jdbc.session.internal.remote.SessionCall.Fetch;
import io.quorlite.jdbc.session.internal.remote.SessionCall.Probe;
import io.quorlite.jdbc.session.internal.remote.SessionCall.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The server side of one remote SQL session, which runs one call at a time. A call's response is kept until the next
 * call, so that the client can request it again; a large response is kept only until it has been sent. Thread-safe;
 * only {@link #run} blocks.
 */
final class HostedSession {
    private static final int RESPONSE_BYTES_MAX = 64 << 20;

    /**
     * The size in bytes of the largest response that the server keeps after sending it. The client can poll for a kept
     * response again if the first reply is lost.
     */
    private static final int KEPT_BYTES_MAX = 4 << 10;

    /**
     * The interval at which the cancellation of a running call is repeated, because SQLite ignores an interrupt that
     * arrives before the statement starts.
     */
    private static final long CANCEL_AGAIN_MILLIS = 10;

    /** The maximum number of cursors that are queued to be closed. */
    private static final int CURSORS_TO_CLOSE_MAX = 100;

    private final SessionHost host;
    private final SessionHost.Databases databases;
    private final Executor calls;
    private final String database;
    private final boolean create;
    private final PollTimer timer;
    private final DecodedCallMemory decoded; // guarded by sessionLock
    private volatile @Nullable Session session; // written by the thread that runs a call
    private volatile boolean committing; // written by the thread that runs a call
    private final Object sessionLock = new Object(); // lock order: take sessionLock before this session's monitor

    // guarded by this:
    private long last;
    private boolean running;
    private @Nullable CompletableFuture<byte[]> response; // the response to the last call
    private long heldBytes;
    private boolean cancelling;
    private long cancelled; // the number of a call whose cancellation arrived before the call itself
    private final List<Long> cursorsToClose = new ArrayList<>();
    private boolean closed;
    private long usedNanos;

    HostedSession(SessionHost host, SessionHost.Databases databases, Executor calls, String database, boolean create) {
        this.calls = calls;
        this.host = host;
        this.databases = databases;
        this.database = database;
        this.create = create;
        this.decoded = new DecodedCallMemory(host);
        this.timer = host.newTimer();
        this.usedNanos = host.nanos();
    }

    /**
     * Starts a call from the client, unless its call number was already seen. Returns the reply: the first chunk of the
     * response, or {@code RUNNING} if the call outlasts the client's wait time.
     */
    CompletableFuture<byte[]> call(RemoteRequest request, int bytes) throws SessionException {
        synchronized (this) {
            if (closed) {
                return HostedClient.reply(Reply.Kind.NO_SESSION);
            }
            if (request.number() > last) {
                begin(request, bytes);
            }
        }
        return poll(request.number(), 0, request.waitMillis());
    }

    /** Starts a call, which runs after this method has returned. The caller must hold this object's lock. */
    private void begin(RemoteRequest request, int bytes) throws SessionException {
        if (running) {
            throw new SessionException(Condition.OTHER, "the session is still running the previous request");
        }
        setHeldBytes(0);
        if (host.isFull() && (bytes > DecodedCallMemory.STEP_BYTES || SessionCall.isExecute(request.call()))) {
            throw new SessionException(
                    Condition.NO_MEMORY,
                    "the server has reached its memory limit for SQL requests and unread responses; retry later");
        }
        CompletableFuture<byte[]> done = new CompletableFuture<>();
        try {
            calls.execute(() -> run(request, done));
        } catch (RejectedExecutionException e) {
            throw new SessionException(Condition.UNREACHABLE, "this member is shutting down; retry on another member");
        }
        setHeldBytes(bytes);
        running = true;
        last = request.number();
        response = done;
        if (cancelled == last) {
            beginCancelling(last);
        }
    }

    /**
     * Sets how many bytes this session counts against the server's memory limit, for its last call or that call's
     * response. The caller must hold this object's lock.
     */
    private void setHeldBytes(long bytes) {
        host.addHeldBytes(bytes - heldBytes);
        heldBytes = bytes;
    }

    /**
     * Handles a client's poll for the response to call {@code number}. Returns the chunk that starts at byte offset
     * {@code receivedBytes}, or {@code RUNNING} if the call does not finish within {@code waitMillis}. Reports
     * {@code NEVER_CAME} for a call that has not arrived, and {@code GONE} for a response that is no longer stored.
     */
    synchronized CompletableFuture<byte[]> poll(long number, int receivedBytes, int waitMillis) {
        usedNanos = host.nanos();
        if (number > last) {
            if (!running) {
                last = number; // so that the call is not run if it arrives later
                response = null;
                setHeldBytes(0);
            }
            return HostedClient.reply(Reply.Kind.NEVER_CAME);
        }
        CompletableFuture<byte[]> pendingResponse = response;
        if (number < last || pendingResponse == null) {
            return HostedClient.reply(Reply.Kind.GONE);
        }
        return timer.await(pendingResponse, waitMillis)
                // A follower waits twice as long for the reply as it lets the leader wait.
                .thenCompose(
                        first -> first == PollTimer.EXPIRED && host.pollGate().holdsPolls()
                                ? timer.await(pendingResponse, waitMillis / 4 * 3)
                                : CompletableFuture.completedFuture(first))
                .thenApply(fullResponse -> reply(number, fullResponse, receivedBytes));
    }

    private byte[] reply(long number, byte[] fullResponse, int receivedBytes) {
        boolean expired = fullResponse == PollTimer.EXPIRED;
        if (expired || fullResponse.length - receivedBytes > Reply.PART_BYTES) {
            host.pollGate().pollExpected();
        }
        return expired ? Reply.of(Reply.Kind.RUNNING) : part(number, fullResponse, receivedBytes);
    }

    private byte[] part(long number, byte[] fullResponse, int receivedBytes) {
        byte[] reply = Reply.answer(fullResponse, receivedBytes);
        synchronized (this) {
            boolean told = fullResponse.length - receivedBytes <= Reply.PART_BYTES;
            if (told && fullResponse.length > KEPT_BYTES_MAX && number == last) {
                response = null;
                setHeldBytes(0);
            }
        }
        return reply;
    }

    private void run(RemoteRequest call, CompletableFuture<byte[]> done) {
        byte[] told;
        synchronized (sessionLock) {
            told = responseTo(call);
        }
        boolean sessionClosed;
        synchronized (this) {
            running = false;
            cancelling = false;
            usedNanos = host.nanos();
            setHeldBytes(closed || told.length <= KEPT_BYTES_MAX ? 0 : told.length);
            sessionClosed = closed;
        }
        if (sessionClosed) {
            closeSession();
        }
        done.complete(told);
    }

    private byte[] responseTo(RemoteRequest request) {
        try {
            SessionCall call = decoded.decode(request.call());
            ByteWriter out = new ByteWriter(RESPONSE_BYTES_MAX).octet(0);
            execute(RemoteRequest.callId(request.session(), request.number()), call, out);
            return finished(out, 0);
        } catch (SessionException e) {
            return failed(e);
        } catch (MalformedMessageException e) {
            return failed(new SessionException(Condition.REFUSED, String.valueOf(e.getMessage())));
        } catch (RuntimeException | Error e) {
            // Respond even to an unexpected failure, such as out of memory. Otherwise the client would poll forever.
            return failed(
                    new SessionException(Condition.OUTCOME_UNKNOWN, "internal error in the database server: " + e));
        } finally {
            decoded.release();
        }
    }

    private byte[] failed(SessionException failure) {
        ByteWriter out = new ByteWriter(Integer.MAX_VALUE - Long.BYTES).octet(0);
        SessionResponse.write(out, failure);
        return finished(out, SessionResponse.FAILED);
    }

    private byte[] finished(ByteWriter out, int flags) {
        Session open = session;
        int state = open == null ? 0 : SessionResponse.flags(open);
        if ((flags & SessionResponse.FAILED) != 0 && isClosed()) {
            state &= ~SessionResponse.IN_TRANSACTION; // the session is rolled back before the response is sent
        }
        out.replaceOctet(0, flags | state);
        return out.toBytes();
    }

    private void execute(long callId, SessionCall call, ByteWriter out) throws SessionException {
        Session known = session;
        Session open = known == null ? open() : known;
        session = open;
        if (open instanceof CallObserver observer) {
            observer.callBegins(callId);
        }
        call.discarded().forEach(open::discard);
        if (call.begin() != null) {
            open.begin(call.begin());
        }
        boolean inTransaction = open.inTransaction();
        committing = call.step() instanceof Commit;
        try {
            execute(open, call.step(), out);
        } catch (SessionException e) {
            throw e.is(Condition.CANCELLED) && isClosed() ? closedDuring(call.step(), inTransaction) : e;
        } catch (TooLongException e) {
            boolean mayHaveCommitted = call.step() instanceof Execute execute
                    && RequestEffects.mayCommit(execute.request(), inTransaction, false);
            throw new SessionException(
                    mayHaveCommitted ? Condition.OUTCOME_UNKNOWN : Condition.TOO_LARGE,
                    "the response exceeds the limit of " + RESPONSE_BYTES_MAX + " bytes; fetch fewer rows at a time");
        }
    }

    synchronized boolean isRunning() {
        return running;
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    /**
     * Returns the error for an operation that {@link #close} has cancelled. The error is not {@code CANCELLED}, because
     * that would tell the client that its transaction is still open.
     */
    private static SessionException closedDuring(Step step, boolean inTransaction) {
        String cause = "the server closed the session, because the leader changed or the member is shutting down; ";
        return step instanceof Execute execute && RequestEffects.mayCommitInParts(execute.request(), inTransaction)
                ? new SessionException(Condition.OUTCOME_UNKNOWN, cause + "a part of the request may be committed")
                : SessionException.ofLeaderChange(cause + "the transaction was rolled back, so retry it");
    }

    private Session open() throws SessionException {
        try {
            return databases.find(database, create).open();
        } catch (IllegalArgumentException e) { // invalid database name
            throw new SessionException(Condition.NO_DATABASE, String.valueOf(e.getMessage()));
        }
    }

    private static void execute(Session open, Step step, ByteWriter out) throws SessionException {
        if (step instanceof Execute execute) {
            SessionResponse.write(out, open.execute(execute.request()));
        } else if (step instanceof Describe describe) {
            SessionResponse.write(out, open.describe(describe.sql()));
        } else if (step instanceof Fetch fetch) {
            SessionResponse.write(out, open.fetch(fetch.cursor(), fetch.rows()));
        } else if (step instanceof Probe probe) {
            out.octet(open.answers(probe.timeoutMillis()) ? 1 : 0);
        } else if (step instanceof Commit) {
            open.commit();
        } else {
            open.rollback();
        }
    }

    /**
     * Closes a cursor in the background, so that its resources are not held until the client's next call. Does nothing
     * while a call is running. The cursor is closed later in that case, because the client repeats the close request in
     * its next call.
     */
    synchronized void discard(long cursor) {
        if (running || closed || cursorsToClose.size() >= CURSORS_TO_CLOSE_MAX) {
            return;
        }
        cursorsToClose.add(cursor);
        if (cursorsToClose.size() == 1) {
            try {
                host.threads().execute(this::closeCursors);
            } catch (RejectedExecutionException e) {
                cursorsToClose.clear();
            }
        }
    }

    private void closeCursors() {
        synchronized (sessionLock) {
            List<Long> cursors;
            synchronized (this) {
                cursors = List.copyOf(cursorsToClose);
                cursorsToClose.clear();
            }
            Session open = session;
            if (open != null) {
                cursors.forEach(open::discard);
            }
        }
    }

    /** Cancels a running call, or marks a call that has not arrived yet as cancelled. */
    synchronized void cancel(long number) {
        if (number > last) {
            cancelled = number;
        } else if (number == last && running && !cancelling) {
            beginCancelling(number);
        }
    }

    /** Starts cancelling a call in the background. The caller must hold this object's lock. */
    private void beginCancelling(long number) {
        cancelling = true;
        try {
            host.threads().execute(() -> cancelUntilFinished(number));
        } catch (RejectedExecutionException e) {
            // The SessionHost is closing, which ends all calls anyway.
        }
    }

    private void cancelUntilFinished(long number) {
        try {
            while (cancelIfRunning(number)) {
                TimeUnit.MILLISECONDS.sleep(CANCEL_AGAIN_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Cancels call {@code number} if it is still running, and returns whether it is still running. The method is
     * synchronized so that it cannot cancel a later call by mistake.
     */
    private synchronized boolean cancelIfRunning(long number) {
        Session open = session;
        if (running && last == number && open != null) {
            open.cancel();
        }
        return running && last == number;
    }

    /**
     * Returns whether the client has sent nothing since the time {@code nanos}. A client with a running call keeps
     * polling, and so is not idle. A session with TEMP objects or changed settings never counts as idle, because its
     * client could not reopen it.
     */
    synchronized boolean isIdleSince(long nanos) {
        Session open = session;
        return usedNanos - nanos < 0 && (open == null || !open.hasConnectionState() || open.gaveUp());
    }

    /**
     * Closes the session: cancels the running call, unless that call is a commit, and rolls back the open transaction.
     */
    void close() {
        boolean runs;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            runs = running;
            if (runs) {
                if (!committing) { // let a commit finish, even if the client never learns its outcome
                    cancel(last);
                }
            } else {
                response = null;
                setHeldBytes(0);
            }
        }
        if (runs) {
            return; // the call's thread closes the session afterwards
        }
        try {
            host.threads().execute(this::closeSession);
        } catch (RejectedExecutionException e) {
            closeSession();
        }
    }

    private void closeSession() {
        timer.release();
        Session open = session;
        if (open != null) {
            open.close();
        }
    }
}
