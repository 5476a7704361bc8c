package io.quorlite.benchmarks.soak.traffic;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;

/**
 * Simulates a small cluster's API servers: open-loop requests at a fixed rate to randomly chosen members, and watches
 * on all members. Latency is measured from each request's scheduled time. Thread-safe.
 */
public final class SoakTraffic implements AutoCloseable {
    /** The number of worker threads per member, so that a hung member delays only its own requests. */
    private static final int WORKERS = 16;
    /** The queue limit per member. It holds some seconds of traffic, enough for a leader election. */
    private static final int WAITING_MAX = 200;

    private static final long CHECK_SECONDS = 5;
    private static final long SETTLE_SECONDS_MAX = 120;
    private static final long SILENCE_SECONDS_MAX = 120;

    private final AbortSignal alarm;
    private final List<MemberClient> clients;
    private final WatchChecker watchChecker;
    private final Expiries expiries;
    private final Mix mix;
    private final List<SoakWatch> watches = new ArrayList<>();
    private final List<KeepAliveLease> leases = new ArrayList<>();
    /**
     * The scheduler, with one thread each for dispatching requests, for compactions (which block) and for periodic
     * checks.
     */
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(3);

    private final List<ThreadPoolExecutor> workers = new ArrayList<>(); // one pool per member
    private final AtomicLong answered = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    private final AtomicLong skipped = new AtomicLong();
    private volatile long lastAnswerNanos = System.nanoTime();

    /**
     * Opens the watches and leases.
     *
     * @param clients the members' clients, which are closed with this object
     * @param eventSeconds the TTL of Kubernetes events
     * @param compactionSeconds the interval between compactions
     */
    public SoakTraffic(List<MemberClient> clients, AbortSignal alarm, long eventSeconds, long compactionSeconds) {
        this.clients = List.copyOf(clients);
        this.alarm = alarm;
        for (int i = 0; i < clients.size(); i++) {
            workers.add(new ThreadPoolExecutor(
                    WORKERS, WORKERS, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_MAX), new Skip()));
        }
        long revision = clients.get(0)
                .kv()
                .range(ApiServerRequests.get("/"))
                .getHeader()
                .getRevision();
        this.expiries = new Expiries(alarm, eventSeconds);
        this.watchChecker = new WatchChecker(alarm, revision, expiries);
        this.mix = new Mix(alarm, watchChecker, expiries);
        for (MemberClient api : clients) {
            for (String prefix : Mix.WATCHED) {
                String name = api.name() + "'s watch on " + (prefix.isEmpty() ? "all keys" : prefix);
                watches.add(new SoakWatch(api, watchChecker.reader(name, prefix), alarm));
            }
        }
        watches.forEach(SoakWatch::poll);
        for (int i = 0; i < clients.size(); i++) {
            leases.add(new KeepAliveLease(clients, i, watchChecker, alarm));
        }
        timer.scheduleWithFixedDelay(this::periodicCheck, CHECK_SECONDS, CHECK_SECONDS, TimeUnit.SECONDS);
        ApiServerCompactor compactions = new ApiServerCompactor(clients, watchChecker);
        timer.scheduleWithFixedDelay(
                () -> send(clients.get(0), compactions::next), compactionSeconds, compactionSeconds, TimeUnit.SECONDS);
    }

    /** Starts sending requests at the given rate. */
    public void start(int perSecond) {
        long period = TimeUnit.SECONDS.toNanos(1) / perSecond;
        // Start in the future, or the time to set up the timer would be added to every latency.
        long start = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(200);
        AtomicLong number = new AtomicLong();
        timer.scheduleAtFixedRate(
                () -> {
                    long next = number.getAndIncrement();
                    long due = start + next * period;
                    int member = member(next);
                    MemberClient api = clients.get(member);
                    workers.get(member).execute(() -> send(api, () -> mix.request(api, next, due)));
                },
                start - System.nanoTime(),
                period,
                TimeUnit.NANOSECONDS);
    }

    /** Picks a random member, skipping members that are currently unavailable. */
    private int member(long number) {
        int first = new SplittableRandom(~number).nextInt(clients.size());
        for (int i = 0; i < clients.size(); i++) {
            int member = (first + i) % clients.size();
            if (!clients.get(member).isUnavailable()) {
                return member;
            }
        }
        return first;
    }

    private void send(MemberClient api, IntSupplier requests) {
        try {
            answered.addAndGet(requests.getAsInt());
            lastAnswerNanos = System.nanoTime();
        } catch (StatusRuntimeException e) {
            refused.incrementAndGet();
            api.markUnavailable();
            if (!ExpectedErrors.isUnavailable(e.getStatus()) && !alarm.isRaised()) {
                alarm.raise("a request failed with the unexpected status " + Status.fromThrowable(e));
            }
        } catch (RuntimeException e) {
            alarm.raise("cannot process a response: " + e);
        }
    }

    private void periodicCheck() {
        try {
            watches.forEach(SoakWatch::poll);
            leases.forEach(KeepAliveLease::renew);
            expiries.checkOverdue();
            if (System.nanoTime() - lastAnswerNanos > TimeUnit.SECONDS.toNanos(SILENCE_SECONDS_MAX)) {
                alarm.raise("no request succeeded for " + SILENCE_SECONDS_MAX + " s");
            }
        } catch (RuntimeException e) {
            alarm.raise("the periodic check of watches and leases failed: " + e);
        }
    }

    /**
     * Stops sending requests and waits until every watch has reached the latest revision. Fails the run if one does not
     * in time.
     */
    public void settle() throws InterruptedException {
        // the timer first, because it submits to the workers
        List<ExecutorService> senders = new ArrayList<>(List.of(timer));
        senders.addAll(workers);
        for (ExecutorService each : senders) {
            each.shutdown();
            if (!each.awaitTermination(SETTLE_SECONDS_MAX, TimeUnit.SECONDS)) {
                alarm.raise("requests are still in flight after " + SETTLE_SECONDS_MAX + " s");
            }
        }
        long newest = newestRevision();
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(SETTLE_SECONDS_MAX);
        while (!alarm.isRaised() && !watchChecker.laggingWatch(newest).isEmpty()) {
            if (System.nanoTime() > deadline) {
                alarm.raise("a watch did not catch up to the latest revision " + newest + ": "
                        + watchChecker.laggingWatch(newest));
            }
            watches.forEach(SoakWatch::poll);
            TimeUnit.MILLISECONDS.sleep(200);
        }
    }

    private long newestRevision() {
        for (MemberClient api : clients) {
            try {
                return api.kv().range(ApiServerRequests.get("/")).getHeader().getRevision();
            } catch (StatusRuntimeException e) {
                continue; // try the next member
            }
        }
        alarm.raise("no member responds at the end of the run");
        return 0;
    }

    public long answered() {
        return answered.get();
    }

    /** Returns the number of requests that failed or were dropped because a member or the leader was unavailable. */
    public long refused() {
        return refused.get() + skipped.get();
    }

    /** Returns the number of distinct changes that watches have reported. */
    public long changes() {
        return watchChecker.changes();
    }

    @Override
    public void close() {
        timer.shutdownNow();
        workers.forEach(ThreadPoolExecutor::shutdownNow);
        watches.forEach(SoakWatch::close);
        clients.forEach(MemberClient::close);
    }

    /** Drops and counts a request if the queue is full, so that requests do not pile up during an outage. */
    private final class Skip extends ThreadPoolExecutor.AbortPolicy {
        @Override
        public void rejectedExecution(Runnable request, ThreadPoolExecutor executor) {
            skipped.incrementAndGet();
        }
    }
}
