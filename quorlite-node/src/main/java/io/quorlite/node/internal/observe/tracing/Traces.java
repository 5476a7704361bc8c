package io.quorlite.node.internal.observe.tracing;

import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Loggers;
import io.quorlite.server.CallListener;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Records client calls as spans and sends them to a collector on a background thread. Never delays a call: if the queue
 * is full, the span is dropped and counted. Thread-safe.
 */
public final class Traces implements CallListener, AutoCloseable {
    private static final Logger LOG = Loggers.getLogger(Traces.class);
    static final int QUEUE_MAX = 8_192;
    static final int BATCH_MAX = 512;
    private static final long GATHER_MILLIS = 1_000;
    private static final long CLOSE_MILLIS = 2_000;
    private static final int MILLION = 1_000_000;

    private final Collector collector;
    private final int samplesPerMillion;
    private final BlockingQueue<Span> queue = new ArrayBlockingQueue<>(QUEUE_MAX);
    private final LongAdder sent = new LongAdder();
    private final LongAdder dropped = new LongAdder();
    private final Thread sender = DaemonThreads.create("traces", this::sendAll);
    private volatile boolean closing;
    private boolean failing; // confined to the sender thread

    private Traces(Collector collector, int samplesPerMillion) {
        this.collector = collector;
        this.samplesPerMillion = samplesPerMillion;
    }

    /**
     * Starts the sender thread.
     *
     * @param endpoint the collector's base URL, without the OTLP path
     * @param samplesPerMillion the sampling rate for calls without a trace context; calls with one follow its sampled
     *     flag
     * @param origin the OpenTelemetry resource attributes of the node
     */
    public static Traces start(URI endpoint, int samplesPerMillion, Map<String, String> origin) {
        Traces traces = new Traces(new Collector(endpoint, origin, Collector.TIMEOUT), samplesPerMillion);
        traces.sender.start();
        return traces;
    }

    /** Returns the number of spans that the collector has accepted. */
    public long sent() {
        return sent.sum();
    }

    /** Returns the number of spans lost because the queue was full or the collector did not accept them. */
    public long dropped() {
        return dropped.sum();
    }

    @Override
    public void ended(String method, @Nullable String traceParent, long nanos, int code) {
        TraceContext context = TraceContext.parse(traceParent);
        ThreadLocalRandom random = ThreadLocalRandom.current();
        if (context == null ? random.nextInt(MILLION) >= samplesPerMillion : !context.sampled()) {
            return;
        }
        Instant now = Instant.now();
        long end = TimeUnit.SECONDS.toNanos(now.getEpochSecond()) + now.getNano();
        Span span = new Span(
                context == null ? id(random) + id(random) : context.traceId(),
                id(random),
                context == null ? "" : context.parentId(),
                method,
                end - nanos,
                end,
                code);
        if (!queue.offer(span)) {
            dropped.increment();
        }
    }

    /** Returns a random 64-bit ID in hexadecimal. It is never zero, which would mean "no ID". */
    private static String id(ThreadLocalRandom random) {
        return HexFormat.of().toHexDigits(random.nextLong(1, Long.MAX_VALUE));
    }

    private void sendAll() {
        try {
            while (!closing || !queue.isEmpty()) {
                Span first = queue.poll(GATHER_MILLIS, TimeUnit.MILLISECONDS);
                if (first != null) {
                    send(batch(first));
                }
            }
        } catch (InterruptedException e) {
            dropped.add(queue.size()); // close() timed out waiting for the collector
        }
    }

    private List<Span> batch(Span first) throws InterruptedException {
        List<Span> batch = new ArrayList<>();
        batch.add(first);
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(GATHER_MILLIS);
        while (batch.size() < BATCH_MAX) {
            Span next = queue.poll(closing ? 0 : deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (next == null) {
                break;
            }
            batch.add(next);
        }
        return batch;
    }

    private void send(List<Span> batch) throws InterruptedException {
        try {
            int rejected = collector.send(batch);
            sent.add(batch.size() - rejected);
            dropped.add(rejected);
            if (failing) {
                LOG.info("the trace collector is accepting spans again");
            }
            failing = false;
        } catch (InterruptedException e) {
            dropped.add(batch.size());
            throw e;
        } catch (IOException | RuntimeException e) {
            dropped.add(batch.size());
            if (!failing) {
                LOG.warn("cannot send spans to the trace collector; dropping them until it recovers: {}", e.toString());
            }
            failing = true;
        }
    }

    /** Flushes the queued spans for up to two seconds, then stops the sender thread. */
    @Override
    public void close() {
        closing = true;
        try {
            sender.join(CLOSE_MILLIS);
            sender.interrupt();
            sender.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
            sender.interrupt();
            Thread.currentThread().interrupt();
        }
    }
}
