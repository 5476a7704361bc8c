package io.quorlite.jdbc.session.internal.remote;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/** An in-process transport to a session host that loses or delays messages as the test directs. */
public final class DirectTransport implements SqlTransport {
    static final int MESSAGE_BYTES_MAX = 1 << 20;

    /** The simulated outcome of sending a message. */
    public enum Fate {
        DELIVERED,
        /** The message is not sent, and the sender knows that. */
        NOT_SENT,
        /** The message never arrives, and the sender cannot know that. */
        LOST,
        REPLY_LOST,
        /** The message is held until {@code deliverLate()}, and the sender treats it as lost. */
        LATE
    }

    private final HostedClient host;
    private final int patienceMillis;
    private final int waitMillis;
    private final Deque<Fate> fates = new ArrayDeque<>();
    private final Deque<byte[]> late = new ArrayDeque<>();
    private Fate otherwise = Fate.DELIVERED;
    private boolean endsAtFirstLoss;
    private boolean ended;

    /**
     * Creates a transport that delivers all messages.
     *
     * @param waitMillis the interval at which a running call is polled
     */
    public DirectTransport(HostedClient host, int patienceMillis, int waitMillis) {
        this.host = host;
        this.patienceMillis = patienceMillis;
        this.waitMillis = waitMillis;
    }

    /** Sets the fates of the next messages, in order. */
    public synchronized void next(Fate... next) {
        fates.clear();
        fates.addAll(java.util.List.of(next));
    }

    /** Sets the default fate of all further messages. */
    synchronized void always(Fate fate) {
        otherwise = fate;
    }

    /** Makes the first lost message end the transport permanently, as a broken TCP connection does. */
    public synchronized void endAtFirstLoss() {
        endsAtFirstLoss = true;
    }

    /** Ends the transport permanently while no message is in flight. */
    public synchronized void end() {
        ended = true;
    }

    @Override
    public synchronized boolean isClosed() {
        return ended;
    }

    synchronized void deliverLate() {
        late.forEach(host::handle);
        late.clear();
    }

    @Override
    public synchronized CompletableFuture<byte[]> send(byte[] message) {
        Fate fate = ended ? Fate.NOT_SENT : fates.isEmpty() ? otherwise : fates.remove();
        ended |= endsAtFirstLoss && fate != Fate.DELIVERED;
        if (fate == Fate.LATE) {
            late.add(message);
        }
        CompletableFuture<byte[]> reply = fate == Fate.DELIVERED || fate == Fate.REPLY_LOST
                ? host.handle(message)
                : CompletableFuture.completedFuture(new byte[0]);
        return fate == Fate.DELIVERED
                ? reply
                : reply.thenCompose(lost -> CompletableFuture.failedFuture(
                        new SqlTransportException(fate != Fate.NOT_SENT, "the line is dead")));
    }

    @Override
    public int retryMillis() {
        return patienceMillis;
    }

    @Override
    public int waitMillis() {
        return waitMillis;
    }

    @Override
    public int messageBytesMax() {
        return MESSAGE_BYTES_MAX;
    }

    @Override
    public void close() {
        host.close();
    }
}
