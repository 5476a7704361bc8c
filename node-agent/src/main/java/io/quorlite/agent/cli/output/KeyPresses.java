package io.quorlite.agent.cli.output;

import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import sun.misc.Signal;

/**
 * Reads single key presses from the terminal, without echo and without Enter. If {@code stty} is unavailable, Enter is
 * required. Thread-safe.
 */
public final class KeyPresses implements AutoCloseable {
    /** The key that quits. Also delivered for Ctrl-C and at the end of input. */
    public static final char END = 'q';

    /** An instance that never reports a key press, for use without a terminal. */
    public static final KeyPresses NONE = new KeyPresses("");

    private static final int WAITING_MAX = 8;

    private final BlockingQueue<Character> pressed = new LinkedBlockingQueue<>(WAITING_MAX);
    private final AtomicBoolean interrupted = new AtomicBoolean();
    private final String settings;

    private KeyPresses(String settings) {
        this.settings = settings;
    }

    public static KeyPresses ofTerminal() {
        KeyPresses keys = new KeyPresses(stty("-g"));
        if (!keys.settings.isEmpty()) {
            Runtime.getRuntime().addShutdownHook(new Thread(keys::close, "terminal"));
            stty("-icanon", "-echo", "min", "1", "time", "0");
        }
        Signal.handle(new Signal("INT"), signal -> keys.interrupt());
        DaemonThreads.start("keys", () -> keys.read(System.in));
        return keys;
    }

    /** Handles Ctrl-C. The first Ctrl-C is delivered as the quit key, and the second exits the process immediately. */
    private void interrupt() {
        if (interrupted.getAndSet(true)) {
            System.exit(ErrorKind.INTERRUPTED.number());
        }
        pressed.clear();
        pressed.offer(END);
    }

    private void read(InputStream in) {
        try {
            for (int key = in.read(); key >= 0; key = in.read()) {
                pressed.offer((char) key); // drops the key if the queue is full
            }
        } catch (IOException e) {
            // Treat a read error as the end of input.
        }
        pressed.offer(END);
    }

    /** Returns the next key, or null if none is pressed within {@code millis}. */
    public @Nullable Character await(long millis) throws InterruptedException {
        return pressed.poll(millis, TimeUnit.MILLISECONDS);
    }

    /** Runs {@code stty} and returns its output, or an empty string if it fails. */
    private static String stty(String... arguments) {
        List<String> command = new ArrayList<>(List.of("stty"));
        command.addAll(List.of(arguments));
        try {
            Process process = new ProcessBuilder(command)
                    .redirectInput(ProcessBuilder.Redirect.INHERIT)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).strip();
            return process.waitFor() == 0 ? printed : "";
        } catch (IOException e) {
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "";
        }
    }

    @Override
    public void close() {
        if (!settings.isEmpty()) {
            stty(settings);
        }
    }
}
