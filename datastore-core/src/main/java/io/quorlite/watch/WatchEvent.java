package io.quorlite.watch;

import io.quorlite.mvcc.KeyEvent;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An event that is shared by all watchers that receive it. It caches the protocol layer's encoding, so the event is
 * encoded only once. Thread-safe: if two threads encode concurrently, either result may be kept.
 */
public final class WatchEvent {
    private final KeyEvent event;
    private volatile @Nullable Object encoded;
    private volatile @Nullable Object encodedWithPrevKv;

    public WatchEvent(KeyEvent event) {
        this.event = event;
    }

    /** Returns the event. Its {@code prevKv} is filled in if any watcher that shares it requested previous versions. */
    public KeyEvent event() {
        return event;
    }

    /**
     * Returns the cached encoding of the event, with or without its previous version. The first call computes it with
     * {@code encoder}.
     */
    @SuppressWarnings("unchecked") // all callers use the same encoding type
    public <T> T encoded(boolean withPrevKv, Function<KeyEvent, T> encoder) {
        Object known = withPrevKv ? encodedWithPrevKv : encoded;
        if (known == null) {
            KeyEvent shown = withPrevKv || event.prevKv() == null ? event : new KeyEvent(event.kv(), event.sub(), null);
            known = encoder.apply(shown);
            if (withPrevKv) {
                encodedWithPrevKv = known;
            } else {
                encoded = known;
            }
        }
        return (T) known;
    }

    /** Returns a short description for messages and logs. */
    @Override
    public String toString() {
        return event.toString();
    }
}
