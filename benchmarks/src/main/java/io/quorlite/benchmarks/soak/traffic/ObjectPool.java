package io.quorlite.benchmarks.soak.traffic;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The simulated Kubernetes objects of one kind, such as pods. A thread that takes an object has exclusive use of it
 * until it releases it. An object whose last write had an unknown outcome is withheld until that write can no longer
 * take effect. Thread-safe.
 */
final class ObjectPool {
    /**
     * How long an object is not handed out after a write with an unknown outcome. It is longer than any request can be
     * in flight.
     */
    private static final long REST_NANOS = TimeUnit.SECONDS.toNanos(3 * MemberClient.CALL_SECONDS);

    private record Resting(StoredObject object, long untilNanos) {}

    private final String prefix;
    private final Deque<StoredObject> idle = new ArrayDeque<>();
    private final Deque<Resting> resting = new ArrayDeque<>();

    ObjectPool(String prefix) {
        this.prefix = prefix;
    }

    String prefix() {
        return prefix;
    }

    /**
     * Takes an object for exclusive use, or returns null if none is available. Prefers an object that was withheld
     * after a write with an unknown outcome, as soon as that write can no longer take effect. Otherwise takes the least
     * recently used object.
     */
    synchronized @Nullable StoredObject take() {
        Resting rested = resting.peek();
        if (rested != null && rested.untilNanos - System.nanoTime() < 0) {
            resting.remove();
            return rested.object;
        }
        return idle.poll();
    }

    synchronized void release(StoredObject object) {
        if (object.isCertain()) {
            idle.add(object);
        } else {
            resting.add(new Resting(object, System.nanoTime() + REST_NANOS));
        }
    }

    synchronized int size() {
        return idle.size() + resting.size();
    }

    /** Returns the mod revision of each idle object whose state is known, by key. */
    synchronized Map<String, Long> known() {
        Map<String, Long> revisions = new HashMap<>();
        idle.forEach(object -> revisions.put(object.key(), object.modRevision()));
        return revisions;
    }
}
