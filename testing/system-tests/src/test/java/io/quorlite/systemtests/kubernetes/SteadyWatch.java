package io.quorlite.systemtests.kubernetes;

import com.google.gson.JsonObject;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.kubernetes.judging.ObjectEvent;
import io.quorlite.systemtests.kubernetes.judging.ObjectEvent.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A Kubernetes watch that resumes from its last resource version after each timeout or failure. It ends only if the API
 * server returns 410 Gone.
 */
final class SteadyWatch implements AutoCloseable {
    /** The timeout of each watch request, after which the watch resumes. */
    private static final int SECONDS = 5;

    private static final int GONE = 410;
    private static final long RETRY_PAUSE_MILLIS = 50;

    private final ConfigMaps objects;
    private final ConcurrentLinkedQueue<ObjectEvent> events = new ConcurrentLinkedQueue<>();
    private final Thread thread = new Thread(this::follow, "watch");
    private volatile long revision;
    private volatile int resumed;
    private volatile boolean stop;
    private volatile @Nullable String end;

    private SteadyWatch(ConfigMaps objects, long revision) {
        this.objects = objects;
        this.revision = revision;
    }

    /** Starts a watch at the current resource version. */
    static SteadyWatch begin(ConfigMaps objects) throws IOException {
        JsonObject list = objects.list("?limit=1").expect(200);
        SteadyWatch watch = new SteadyWatch(objects, ConfigMaps.revision(list));
        watch.thread.setDaemon(true);
        watch.thread.start();
        return watch;
    }

    private void follow() {
        while (!stop && end == null) {
            try {
                String query =
                        "?watch=1&allowWatchBookmarks=true&timeoutSeconds=" + SECONDS + "&resourceVersion=" + revision;
                if (objects.client().follow(objects.path() + query, this::take) == GONE) {
                    end = "what comes after " + revision + " is gone";
                }
            } catch (IOException e) {
                // resume, as after a timeout
            }
            resumed++;
            rest();
        }
    }

    private synchronized void take(JsonObject line) {
        if (stop) {
            return;
        }
        String type = line.get("type").getAsString();
        JsonObject object = line.getAsJsonObject("object");
        if (type.equals("ERROR")) {
            if (object.get("code").getAsInt() == GONE) {
                end = "after " + revision + ": " + object;
            }
            return;
        }
        if (!type.equals("BOOKMARK")) {
            events.add(new ObjectEvent(Kind.valueOf(type), ConfigMaps.version(object)));
        }
        revision = ConfigMaps.revision(object);
    }

    private static void rest() {
        try {
            TimeUnit.MILLISECONDS.sleep(RETRY_PAUSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits until the watch has reached revision {@code goal} or has ended. */
    void await(long goal) throws InterruptedException {
        Waiting.until(
                "the watch to come from " + revision + " to " + goal,
                Duration.ofSeconds(60),
                () -> revision >= goal || end != null);
    }

    List<ObjectEvent> events() {
        return List.copyOf(events);
    }

    int resumed() {
        return resumed;
    }

    /** Returns why the watch could not resume, or empty while it is running. */
    Optional<String> end() {
        return Optional.ofNullable(end);
    }

    /**
     * Stops recording events. The thread exits after the open request has timed out, and the caller does not wait for
     * it.
     */
    @Override
    public synchronized void close() {
        stop = true;
    }
}
