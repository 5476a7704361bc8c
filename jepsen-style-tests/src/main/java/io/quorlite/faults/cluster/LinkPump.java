package io.quorlite.faults.cluster;

import java.io.IOException;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Forwards one direction of a proxied connection between two members. One thread reads. Another writes each chunk after
 * its injected delay, while {@link LinkRules} does not block the link.
 */
final class LinkPump {
    private static final int CHUNK_BYTES = 16 << 10;
    /** The most chunks that wait to be forwarded. A full queue applies backpressure, like a full TCP window. */
    private static final int CHUNKS_MAX = 256;

    private record Chunk(byte[] bytes, long dueNanos) {}

    private final LinkRules rules;
    private final int from;
    private final int to;
    private final int listener;
    private final Socket source;
    private final Socket sink;
    private final Consumer<Socket> ended;
    private final BlockingQueue<Chunk> chunks = new ArrayBlockingQueue<>(CHUNKS_MAX);

    LinkPump(LinkRules rules, int from, int to, int listener, Socket source, Socket sink, Consumer<Socket> ended) {
        this.rules = rules;
        this.from = from;
        this.to = to;
        this.listener = listener;
        this.source = source;
        this.sink = sink;
        this.ended = ended;
    }

    void start() {
        PeerNetwork.start("link-read-" + from + "-" + to, this::readAll);
        PeerNetwork.start("link-write-" + from + "-" + to, this::writeAll);
    }

    private void readAll() {
        try {
            byte[] buffer = new byte[CHUNK_BYTES];
            int read = 0;
            while (read >= 0) {
                try {
                    read = source.getInputStream().read(buffer);
                } catch (IOException e) {
                    read = -1;
                }
                long due = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(rules.delayMillis(from, to));
                // An empty chunk signals the end of the stream, which must not overtake earlier bytes.
                chunks.put(new Chunk(Arrays.copyOf(buffer, Math.max(0, read)), due));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void writeAll() {
        try {
            Chunk chunk = chunks.take();
            while (chunk.bytes().length > 0) {
                TimeUnit.NANOSECONDS.sleep(chunk.dueNanos() - System.nanoTime());
                TimeUnit.NANOSECONDS.sleep(rules.transmit(from, to, chunk.bytes().length));
                rules.awaitUnblocked(from, to, listener);
                sink.getOutputStream().write(chunk.bytes());
                chunk = chunks.take();
            }
            rules.awaitUnblocked(from, to, listener);
        } catch (IOException e) {
            // the receiver has disconnected; close the sender too
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            ended.accept(sink);
            ended.accept(source);
            chunks.clear();
        }
    }
}
