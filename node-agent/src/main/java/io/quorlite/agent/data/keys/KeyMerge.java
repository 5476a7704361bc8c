package io.quorlite.agent.data.keys;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * The comparison of two sets of keys: a merge join that reads each set once. The caller closes the readers. Not
 * thread-safe.
 */
public final class KeyMerge {
    private final KeyReader wanted;
    private final KeyReader current;
    private @Nullable KeyValue nextWanted;
    private @Nullable KeyValue nextCurrent;

    public KeyMerge(KeyReader wanted, KeyReader current) {
        this.wanted = wanted.checkingOrder();
        this.current = current.checkingOrder();
        this.nextWanted = this.wanted.next();
        this.nextCurrent = this.current.next();
    }

    /**
     * Returns the next key that either set has, or null at the end of both sets.
     *
     * @throws AgentException if a reader's keys are out of order, which would make existing keys look missing
     */
    public @Nullable ComparedKey next() {
        KeyValue first = nextWanted;
        if (first == null || (nextCurrent != null && nextCurrent.key().compareTo(first.key()) < 0)) {
            first = nextCurrent;
        }
        if (first == null) {
            return null;
        }
        Bytes key = first.key();
        ComparedKey compared = new ComparedKey(key, ifNamed(key, nextWanted), ifNamed(key, nextCurrent));
        if (compared.wanted() != null) {
            nextWanted = wanted.next();
        }
        if (compared.current() != null) {
            nextCurrent = current.next();
        }
        return compared;
    }

    private static @Nullable KeyValue ifNamed(Bytes key, @Nullable KeyValue kv) {
        return kv != null && kv.key().equals(key) ? kv : null;
    }
}
