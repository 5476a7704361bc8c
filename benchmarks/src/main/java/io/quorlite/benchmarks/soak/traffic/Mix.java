package io.quorlite.benchmarks.soak.traffic;

import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The soak test's request mix: mostly node heartbeats and pod status updates, plus pod creation and deletion, events,
 * gets and lists. Thread-safe.
 */
final class Mix {
    /** The key prefixes watched on each member. The first matches all keys; the last ones see few or no changes. */
    static final List<String> WATCHED = List.of(
            "",
            "/registry/pods/",
            "/registry/leases/",
            "/registry/events/",
            "/registry/masterleases/",
            "/registry/configmaps/",
            "/registry/secrets/",
            "/registry/services/",
            "/registry/deployments/",
            "/registry/minions/");

    /** The percentage of the soak test's requests that are writes. */
    private static final int WRITES = 72;

    private static final int PODS = 400;
    private static final int POD_BYTES = 4_000;
    private static final int HEARTBEATS = 40;
    private static final int HEARTBEAT_BYTES = 400;

    private final ObjectRequests objects;
    private final ExpiringEvents events;
    private final ObjectPool pods = new ObjectPool("/registry/pods/default/");
    private final ObjectPool heartbeats = new ObjectPool("/registry/leases/kube-node-lease/");
    private final AtomicLong podsMade = new AtomicLong();
    private final AtomicLong heartbeatsMade = new AtomicLong();

    Mix(AbortSignal alarm, WatchChecker watchChecker, Expiries expiries) {
        this.objects = new ObjectRequests(alarm, watchChecker);
        this.events = new ExpiringEvents(alarm, watchChecker, expiries);
    }

    /** Sends one request, or several for a paginated list, and returns the number of successful requests. */
    int request(MemberClient api, long number, long dueNanos) {
        SplittableRandom random = new SplittableRandom(number);
        int kind = random.nextInt(100);
        if (kind >= 98) {
            return objects.list(api, pods); // several requests, so no latency is recorded
        }
        boolean sent = true;
        if (kind < 34) {
            sent = put(api, heartbeats, HEARTBEATS, heartbeatsMade, HEARTBEAT_BYTES);
        } else if (kind < 58) {
            sent = put(api, pods, PODS, podsMade, POD_BYTES);
        } else if (kind < 62) {
            replacePod(api);
        } else if (kind < WRITES) {
            events.create(api);
        } else {
            sent = get(api, kind < 90 ? pods : heartbeats);
        }
        if (sent) {
            api.recordLatency(kind < WRITES, System.nanoTime() - dueNanos);
        }
        return sent ? 1 : 0;
    }

    /**
     * Updates the least recently used object of {@code pool}, or creates a new object if fewer than {@code size} have
     * been created so far.
     */
    private boolean put(MemberClient api, ObjectPool pool, int size, AtomicLong made, int bytes) {
        StoredObject object = made.get() < size ? absent(pool, made, bytes) : pool.take();
        if (object == null) {
            return false; // all objects are in use by other requests
        }
        if (object.isCertain()) {
            objects.put(api, pool, object);
        } else {
            objects.get(api, pool, object); // resolve the unknown outcome of its last write
        }
        return true;
    }

    /** Deletes a pod if there are more than the target number, otherwise creates one. */
    private void replacePod(MemberClient api) {
        StoredObject object = pods.size() > PODS ? pods.take() : null;
        if (object == null) {
            objects.put(api, pods, absent(pods, podsMade, POD_BYTES));
        } else if (object.isCertain()) {
            objects.delete(api, pods, object);
        } else {
            objects.get(api, pods, object);
        }
    }

    private static StoredObject absent(ObjectPool pool, AtomicLong made, int bytes) {
        String name = String.format(Locale.ROOT, "%s%06d", pool.prefix(), made.incrementAndGet());
        return StoredObject.absent(name, bytes);
    }

    private boolean get(MemberClient api, ObjectPool pool) {
        StoredObject object = pool.take();
        if (object != null) {
            objects.get(api, pool, object);
        }
        return object != null;
    }
}
