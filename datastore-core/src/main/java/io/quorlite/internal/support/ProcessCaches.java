package io.quorlite.internal.support;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * The caches of this process that grow under load and can be emptied afterwards. Only the node agent's
 * {@code HeapSizer} empties them; in an embedding application, they stay within their limits. Thread-safe.
 */
public final class ProcessCaches {
    /** A cache whose content can be dropped at any time. */
    public interface Cache {
        /** Drops the content. Any thread may call it, even while the cache is in use or after its owner has closed. */
        void dropContent();
    }

    private static final Set<Cache> CACHES = Collections.newSetFromMap(new WeakHashMap<>());

    private ProcessCaches() {}

    /** Adds a cache. The reference is weak, so the caller must keep the cache reachable, and need not remove it. */
    public static void register(Cache cache) {
        synchronized (CACHES) {
            CACHES.add(cache);
        }
    }

    /** Empties every cache. May wait for a running call into SQLite. */
    public static void dropAll() {
        List<Cache> caches;
        synchronized (CACHES) {
            caches = List.copyOf(CACHES);
        }
        caches.forEach(Cache::dropContent);
    }
}
