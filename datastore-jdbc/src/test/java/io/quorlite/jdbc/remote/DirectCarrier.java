package io.quorlite.jdbc.remote;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/** Takes messages to a host in the same process, and loses those that a test wants to be lost. */
final class DirectCarrier implements Carrier {
    static final int MESSAGE_BYTES_MAX = 1 << 20;

    /** What becomes of a message. */
    enum Fate {
        DELIVERED,
        /** It is certain that it was not sent. */
        NOT_SENT,
        /** It never comes, and its sender cannot know. */
        LOST,
        REPLY_LOST,
        /** It comes when the test wants it to. */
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

    /** @param waitMillis after which a call that runs is asked for again */
    DirectCarrier(HostedClient host, int patienceMillis, int waitMillis) {
        this.host = host;
        this.patienceMillis = patienceMillis;
        this.waitMillis = waitMillis;
    }

    /** Of the next messages, in their order. */
    synchronized void next(Fate... next) {
        fates.clear();
        fates.addAll(java.util.List.of(next));
    }

    /** Of all from now on. */
    synchronized void always(Fate fate) {
        otherwise = fate;
    }

    /** Makes the first lost message end the transport permanently, as a broken TCP connection does. */
    synchronized void endAtFirstLoss() {
        endsAtFirstLoss = true;
    }

    /** Ends the transport permanently while no message is in flight. */
    synchronized void end() {
        ended = true;
    }

    @Override
    public synchronized boolean isClosed() {
        return ended;
    }

    synchronized void deliverLate() {
        late.forEach(host::answer);
        late.clear();
    }

    @Override
    public synchronized CompletableFuture<byte[]> ask(byte[] message) {
        Fate fate = ended ? Fate.NOT_SENT : fates.isEmpty() ? otherwise : fates.remove();
        ended |= endsAtFirstLoss && fate != Fate.DELIVERED;
        if (fate == Fate.LATE) {
            late.add(message);
        }
        CompletableFuture<byte[]> reply = fate == Fate.DELIVERED || fate == Fate.REPLY_LOST
                ? host.answer(message)
                : CompletableFuture.completedFuture(new byte[0]);
        return fate == Fate.DELIVERED
                ? reply
                : reply.thenCompose(lost -> CompletableFuture.failedFuture(
                        new CarrierException(fate != Fate.NOT_SENT, "the line is dead")));
    }

    @Override
    public int patienceMillis() {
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
