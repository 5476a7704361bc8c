package io.quorlite.systemtests.life;

import io.quorlite.node.internal.runtime.Node;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One run of a node, as a thread that stands in for its process. Thread-safe. */
final class NodeThread extends Process {
    static final ThreadLocal<NodeThread> CURRENT = new ThreadLocal<>();

    /** The node's output, and the warnings that its main thread has logged. */
    final StringWriter output = new StringWriter();

    private final long startNanos = System.nanoTime();
    private final Thread thread;
    private volatile @Nullable Node node;
    private volatile int exitValue = 1;

    /** The main method of a node, which returns its exit code. An interrupt ends it. */
    interface Program {
        int run(PrintWriter out) throws Exception;
    }

    NodeThread(String name, Program program) {
        thread = new Thread(() -> run(program), name);
        thread.start();
    }

    private void run(Program program) {
        CURRENT.set(this);
        try {
            exitValue = program.run(new PrintWriter(output, true));
        } catch (Exception e) {
            output.append(e + "\n");
        } finally {
            Node last = node;
            node = null;
            var unused = Thread.interrupted();
            if (last != null) {
                last.close();
            }
        }
    }

    void started(Node started) {
        node = started;
    }

    /** Returns the node, or null before it has opened its store and after it has stopped. */
    @Nullable Node node() {
        return node;
    }

    Duration age() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    @Override
    public boolean isAlive() {
        return thread.isAlive();
    }

    @Override
    public int exitValue() {
        return exitValue;
    }

    @Override
    public void destroy() {
        thread.interrupt();
    }

    /** Waits after {@link #destroy}. Repeats the interrupt, which a starting node may take for a failed call. */
    @Override
    public int waitFor() throws InterruptedException {
        for (int i = 0; i < 12 && thread.isAlive(); i++) {
            thread.join(10_000);
            thread.interrupt();
        }
        if (thread.isAlive()) {
            throw new AssertionError(thread.getName() + " does not stop: " + List.of(thread.getStackTrace()));
        }
        return exitValue;
    }

    @Override
    public OutputStream getOutputStream() {
        return OutputStream.nullOutputStream();
    }

    @Override
    public InputStream getInputStream() {
        return InputStream.nullInputStream();
    }

    @Override
    public InputStream getErrorStream() {
        return InputStream.nullInputStream();
    }
}
