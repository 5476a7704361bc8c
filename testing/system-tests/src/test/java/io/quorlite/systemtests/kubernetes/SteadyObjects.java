package io.quorlite.systemtests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.kubernetes.KubeClient.Response;
import io.quorlite.systemtests.kubernetes.judging.ListChecker;
import io.quorlite.systemtests.kubernetes.judging.ObjectVersion;
import io.quorlite.systemtests.kubernetes.judging.ObjectWatchChecker;
import io.quorlite.systemtests.kubernetes.judging.WriteLog;
import io.quorlite.systemtests.kubernetes.judging.WriteLog.ObjectState;
import io.quorlite.testing.InconclusiveError;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A load that continuously creates, updates, deletes, lists and watches objects on several API servers in turn. Like a
 * controller, it retries requests of unknown outcome. {@link #judge} stops the load and checks the results.
 */
final class SteadyObjects implements AutoCloseable {
    private static final int WRITERS = 4;
    private static final int VERSIONS = 4;

    /** One object in this many is kept; the others are deleted. */
    private static final int STAYS = 10;

    private static final long REST_MILLIS = 20; // leaves CPU time for the nodes and API servers
    private static final long LIST_REST_MILLIS = 200;
    private static final long RETRY_SECONDS = 60;
    private static final long RETRY_PAUSE_MILLIS = 50;
    private static final int FAULTS_SHOWN = 20;

    /** The name of the sentinel object, which is written last. A watch that has received it has received all writes. */
    private static final String LAST = "last";

    private final List<ConfigMaps> servers = new ArrayList<>();
    private final List<SteadyWatch> watches = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final WriteLog writings = new WriteLog();
    private final ConcurrentLinkedQueue<String> faults = new ConcurrentLinkedQueue<>();
    private final AtomicInteger lists = new AtomicInteger();
    private final AtomicInteger retried = new AtomicInteger();
    private volatile boolean stop;

    private interface Call {
        Response at(ConfigMaps server) throws IOException;
    }

    /**
     * The final response to a request.
     *
     * @param repeated whether the request was retried, so that an earlier attempt may have succeeded
     */
    private record Outcome(Response answer, boolean repeated) {}

    private interface Work {
        void run() throws InterruptedException;
    }

    private SteadyObjects() {}

    /** Starts the load on all {@code servers}, in a new namespace. */
    static SteadyObjects begin(String namespace, List<ApiServer> servers) throws IOException {
        SteadyObjects all = new SteadyObjects();
        ConfigMaps first = ConfigMaps.in(servers.get(0).client(), namespace);
        for (ApiServer server : servers) {
            ConfigMaps objects = first.at(server.client());
            all.servers.add(objects);
            all.watches.add(SteadyWatch.begin(objects));
        }
        for (int i = 0; i < WRITERS; i++) {
            int writer = i;
            all.start(namespace + "-writer-" + i, () -> all.write(writer));
        }
        for (ConfigMaps server : all.servers) {
            all.start(namespace + "-lister", () -> all.list(server));
        }
        return all;
    }

    private void start(String name, Work work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        while (!stop) {
                            work.run();
                        }
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    } catch (RuntimeException | AssertionError e) {
                        faults.add(name + " ended: " + e);
                    }
                },
                name);
        threads.add(thread);
        thread.start();
    }

    // ---- writers

    /** Creates, updates and usually deletes one object after another, until the load stops. */
    private void write(int writer) throws InterruptedException {
        int number = writer;
        for (int object = 0; !stop; object++) {
            String name = writer + "-" + object;
            writings.begins(name);
            ObjectVersion version = null;
            for (int i = 0; i < VERSIONS && !stop; i++) {
                ObjectVersion known = version;
                String text = name + " " + i;
                version = written(
                        number++,
                        name,
                        text,
                        server -> known == null ? server.create(name, text) : server.update(known, text));
                writings.written(version);
                TimeUnit.MILLISECONDS.sleep(REST_MILLIS);
            }
            if (version != null && object % STAYS != 0) {
                delete(number++, name);
            }
        }
    }

    private ObjectVersion written(int number, String name, String text, Call call) throws InterruptedException {
        Outcome outcome = retryUntilDefinite(number, call);
        Response answer = outcome.answer();
        if (answer.status() == 409 && outcome.repeated()) {
            // This object has one writer, so the conflict comes from an earlier attempt whose response was lost.
            answer = retryUntilDefinite(number, server -> server.get(name)).answer();
        }
        if (answer.status() != 200 && answer.status() != 201) {
            throw new AssertionError("wrote " + text + ": " + outcome + ", then " + answer);
        }
        ObjectVersion version = ConfigMaps.version(answer.body());
        if (!version.content().equals(text)) {
            throw new AssertionError("wrote " + text + ": " + outcome + ", found " + version);
        }
        return version;
    }

    private void delete(int number, String name) throws InterruptedException {
        writings.ends(name);
        Outcome outcome = retryUntilDefinite(number, server -> server.delete(name));
        int status = outcome.answer().status();
        if (status != 200 && !(status == 404 && outcome.repeated())) {
            throw new AssertionError("deletion of " + name + ": " + outcome);
        }
        writings.deleted(name);
    }

    /** Retries a call on successive servers until the response is definite. */
    private Outcome retryUntilDefinite(int first, Call call) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(RETRY_SECONDS);
        for (int number = first; ; number++) {
            String what;
            try {
                Response answer = call.at(servers.get(number % servers.size()));
                if (answer.status() < 500 && answer.status() != 429) {
                    return new Outcome(answer, number > first);
                }
                what = answer.toString();
            } catch (IOException e) {
                what = e.toString();
            }
            if (System.nanoTime() > deadlineNanos) {
                throw new InconclusiveError("no certain answer for " + RETRY_SECONDS + " s; the last: " + what);
            }
            retried.incrementAndGet();
            TimeUnit.MILLISECONDS.sleep(RETRY_PAUSE_MILLIS);
        }
    }

    // ---- readers

    private void list(ConfigMaps server) throws InterruptedException {
        Map<String, ObjectState> before = writings.now();
        try {
            Response answer = server.list("");
            if (answer.status() == 200) {
                judge("list", before, answer.body());
                lists.incrementAndGet();
            }
        } catch (IOException e) {
            // ignored: another list follows
        }
        TimeUnit.MILLISECONDS.sleep(LIST_REST_MILLIS);
    }

    private void judge(String what, Map<String, ObjectState> before, JsonObject list) {
        for (String fault : ListChecker.violations(before, ConfigMaps.versions(list), writings.now())) {
            faults.add(what + " at " + ConfigMaps.revision(list) + ", " + fault);
        }
    }

    /** Waits for {@code count} more acknowledged versions. */
    void awaitMore(int count) throws InterruptedException {
        int goal = writings.count() + count;
        Waiting.until(count + " more versions", Duration.ofSeconds(90), () -> {
            assertNoFaults();
            return writings.count() >= goal;
        });
    }

    private void assertNoFaults() {
        assertThat(faults.stream().limit(FAULTS_SHOWN)).isEmpty();
    }

    /**
     * Stops the load, and checks the final lists and the watch events against the acknowledged writes. Returns a
     * one-line summary.
     */
    String judge() throws IOException, InterruptedException {
        stopWriting();
        writings.begins(LAST);
        writings.written(written(0, LAST, LAST, server -> server.create(LAST, LAST)));
        for (ConfigMaps server : servers) {
            judge("the last list", writings.now(), server.list("").expect(200));
        }
        int resumed = 0;
        int events = 0;
        for (SteadyWatch watch : watches) {
            watch.await(writings.lastRevision());
            watch.end().ifPresent(end -> faults.add("a watch has a gap: " + end));
            faults.addAll(ObjectWatchChecker.violations(watch.events(), writings));
            resumed += watch.resumed();
            events += watch.events().size();
        }
        assertNoFaults();
        return writings.count() + " versions of " + writings.now().size() + " objects, " + retried
                + " attempts repeated; " + lists + " lists; " + events + " events of " + watches.size()
                + " watches, resumed " + resumed + " times";
    }

    private void stopWriting() throws InterruptedException {
        stop = true;
        for (Thread thread : threads) {
            thread.join(TimeUnit.SECONDS.toMillis(2 * RETRY_SECONDS));
        }
    }

    @Override
    public void close() throws InterruptedException {
        stopWriting();
        for (SteadyWatch watch : watches) {
            watch.close();
        }
    }
}
