package io.quorlite.faults.history;

import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * Records the history of a fault-injection run. Thread-safe: timestamps are taken under the lock that orders the lines,
 * so lines are chronological.
 *
 * <p>Call {@link #invoked} before sending a request, and {@link #ok}, {@link #failed} or {@link #unknown} after it
 * completes. A <em>process</em> is a logical client, as in Jepsen, and has at most one call in flight. After an unknown
 * outcome use a new process, because the old call may still be running.
 */
public final class HistoryRecorder implements Closeable {
    public static final int FORMAT_VERSION = 1;

    private final Writer out;
    private final LongSupplier nanoTime;
    private final long originNanos;
    /** Whether each logical client process is idle, has a call in flight or is finished, by process number. */
    private final List<State> processes = new ArrayList<>();

    private int watches;

    private enum State {
        IDLE,
        CALLING,
        OVER
    }

    private HistoryRecorder(Writer out, LongSupplier nanoTime) {
        this.out = out;
        this.nanoTime = nanoTime;
        this.originNanos = nanoTime.getAsLong();
    }

    /**
     * Starts a history in a new file.
     *
     * @param file must not exist
     * @param nanoTime a monotonic clock
     */
    public static HistoryRecorder create(Path file, LongSupplier nanoTime) throws IOException {
        return to(Files.newBufferedWriter(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), nanoTime);
    }

    /** Starts a history that is written to {@code out}. Closing the recorder closes {@code out}. */
    public static HistoryRecorder to(Writer out, LongSupplier nanoTime) {
        return new HistoryRecorder(new BufferedWriter(out), nanoTime);
    }

    public void runStarted(long seed, String workload, String nemesis, int nodes) {
        write(now -> new HistoryLine.RunStarted(now, FORMAT_VERSION, seed, workload, nemesis, nodes));
    }

    /** Allocates the number of a new logical client process, which may have one call in flight at a time. */
    public synchronized int newProcess() {
        processes.add(State.IDLE);
        return processes.size() - 1;
    }

    public synchronized void invoked(int process, String node, RecordedRequest request) {
        move(process, State.IDLE, State.CALLING);
        write(now -> new HistoryLine.Invoked(now, process, node, request));
    }

    public synchronized void ok(int process, Response response) {
        move(process, State.CALLING, State.IDLE);
        write(now -> new HistoryLine.Completed(now, process, CallOutcome.OK, response, null));
    }

    /** Records that the call in flight of {@code process} had no effect and never will. */
    public synchronized void failed(int process, Failure failure) {
        move(process, State.CALLING, State.IDLE);
        write(now -> new HistoryLine.Completed(now, process, CallOutcome.FAIL, null, failure));
    }

    /**
     * Records that the outcome of the call in flight of {@code process} is unknown. That process must make no more
     * calls.
     */
    public synchronized void unknown(int process, Failure failure) {
        move(process, State.CALLING, State.OVER);
        write(now -> new HistoryLine.Completed(now, process, CallOutcome.INFO, null, failure));
    }

    /** Records that a watch is about to be requested, and returns its id for {@link #watchMessage}. */
    public synchronized int watchOpened(String node, WatchSpec spec) {
        int watch = watches++;
        write(now -> new HistoryLine.WatchOpened(now, watch, node, spec));
        return watch;
    }

    /** Records a watch message with events. */
    public void watchMessage(int watch, long revision, List<RecordedEvent> events, boolean fragment) {
        write(now -> new HistoryLine.WatchHeard(
                now, watch, HistoryLine.WatchHeard.Kind.EVENTS, revision, 0, fragment, events));
    }

    /** Records a watch message without events. */
    public void watchMessage(int watch, HistoryLine.WatchHeard.Kind kind, long revision, long compactRevision) {
        write(now -> new HistoryLine.WatchHeard(now, watch, kind, revision, compactRevision, false, List.of()));
    }

    public void faultBegan(String name, String target) {
        write(now -> new HistoryLine.Fault(now, name, target, true));
    }

    public void faultEnded(String name, String target) {
        write(now -> new HistoryLine.Fault(now, name, target, false));
    }

    public void leader(String node, long term) {
        write(now -> new HistoryLine.Leader(now, node, term));
    }

    public void phase(String name) {
        write(now -> new HistoryLine.Phase(now, name));
    }

    /** Flushes the lines written so far, so that they survive a crash of this JVM. */
    public synchronized void flush() throws IOException {
        out.flush();
    }

    @Override
    public synchronized void close() throws IOException {
        out.close();
    }

    private void move(int process, State from, State to) {
        if (process < 0 || process >= processes.size() || processes.get(process) != from) {
            throw new IllegalStateException("process " + process + " is "
                    + (process < 0 || process >= processes.size() ? "unknown" : processes.get(process)) + ", not "
                    + from);
        }
        processes.set(process, to);
    }

    private synchronized void write(LongFunction<HistoryLine> line) {
        String text = HistoryJson.encode(line.apply(nanoTime.getAsLong() - originNanos));
        try {
            out.write(text);
            out.write('\n');
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the history", e);
        }
    }
}
