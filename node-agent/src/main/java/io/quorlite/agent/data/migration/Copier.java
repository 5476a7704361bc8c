package io.quorlite.agent.data.migration;

import io.quorlite.agent.data.keys.ComparedKey;
import io.quorlite.agent.data.keys.KeyMerge;
import io.quorlite.agent.data.keys.KeyReader;
import io.quorlite.internal.kvstore.index.IndexSize;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies all keys from a source to a target in three steps: {@link #scan}, {@link #copy}, {@link #compare}. Each step
 * is a single pass that holds two pages of keys per store in memory, and reports the number of keys processed to a
 * progress callback. After an interruption, running the steps again resumes the copy and writes only the differences.
 * Not thread-safe.
 */
public final class Copier {
    private final CopySource source;
    private final CopyTarget target;
    private long copiedRevision;
    private @Nullable CopyReceipt receipt;

    public Copier(CopySource source, CopyTarget target) {
        this.source = source;
        this.target = target;
    }

    /** Scans the source and returns a summary of what would be copied. Changes nothing. */
    public Contents scan(LongConsumer progress) {
        try (KeyReader entries = source.copiedKeys().checkingOrder()) {
            long keys = 0;
            long bytes = 0;
            long leased = 0;
            long keyBytes = 0;
            KeySample tooLarge = new KeySample();
            for (KeyValue entry = entries.next(); entry != null; entry = entries.next()) {
                keys++;
                long size = (long) entry.key().length() + entry.valueLength();
                bytes += size;
                keyBytes += entry.key().length();
                leased += entry.lease() != 0 ? 1 : 0;
                if (size > target.entryBytesMax()) {
                    tooLarge.add(entry.key() + " (" + size + " bytes)");
                }
                progress.accept(keys);
            }
            return new Contents(
                    entries.revision(),
                    keys,
                    bytes,
                    leased,
                    tooLarge,
                    IndexSize.of(keys, keyBytes, keys) + IndexSize.ofLeases(0, leased));
        }
    }

    /**
     * Makes the target's keys equal to the source's current keys.
     *
     * @return the number of keys written, or deleted because the source no longer has them
     * @throws AgentException if the target is not empty, or another client writes to it
     */
    public long copy(LongConsumer progress) {
        target.begin();
        try (KeyReader wanted = source.copiedKeys();
                KeyReader present = target.entries();
                CreationOrder ordered = new CreationOrder()) {
            copiedRevision = wanted.revision();
            KeyMerge pairs = new KeyMerge(wanted, present);
            long seen = 0;
            long written = 0;
            for (ComparedKey pair = pairs.next(); pair != null; pair = pairs.next()) {
                written += syncKey(pair, ordered) ? 1 : 0;
                progress.accept(++seen);
            }
            target.flush();
            ordered.writeTo(target);
            return written;
        }
    }

    private boolean syncKey(ComparedKey pair, CreationOrder ordered) {
        KeyValue wanted = pair.wanted();
        KeyValue present = pair.current();
        if (wanted != null && pair.isEqual()) {
            // An earlier run has copied the key, and nothing has renewed its lease since.
            if (grantLease(wanted) && CreationOrder.matters(wanted)) {
                ordered.add(wanted, present);
            }
            return false;
        }
        if (present != null && !target.wrote(present)) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "WRITTEN_TO",
                    "Another client wrote key " + pair.key() + " to " + target.name()
                            + " after the copy began. The copy stopped without overwriting the key.",
                    "");
        }
        if (wanted == null) {
            target.delete(pair.key());
            return true;
        }
        if (!grantLease(wanted)) {
            return false;
        }
        boolean isOrdered = CreationOrder.matters(wanted);
        if (isOrdered) {
            ordered.add(wanted, present);
        }
        if (!isOrdered || present != null) {
            target.put(wanted);
        }
        return true;
    }

    /**
     * Grants the key's lease in the target, if it has one. Returns false if the lease expired after the key was listed.
     */
    private boolean grantLease(KeyValue wanted) {
        long seconds = wanted.lease() != 0 ? source.ttlSeconds(wanted.lease()) : 0;
        if (seconds > 0) {
            target.grant(wanted.lease(), seconds);
        }
        return seconds > 0 || wanted.lease() == 0;
    }

    /**
     * Reads source and target again and compares them key by key. Keys that changed at the source after they were
     * copied are reported separately from other mismatches, because repeating the copy transfers them.
     */
    public KeyComparison compare(LongConsumer progress) {
        try (KeyReader wanted = source.copiedKeys();
                KeyReader present = target.entries()) {
            KeyMerge pairs = new KeyMerge(wanted, present);
            KeySample changed = new KeySample();
            KeySample wrong = new KeySample();
            long equal = 0;
            long expired = 0;
            boolean allOwn = true;
            CopyReceipt.Digest digest = new CopyReceipt.Digest();
            long seen = 0;
            for (ComparedKey pair = pairs.next(); pair != null; pair = pairs.next()) {
                KeyValue sourceEntry = pair.wanted();
                KeyValue targetEntry = pair.current();
                if (targetEntry != null) {
                    digest.add(targetEntry);
                }
                if (sourceEntry != null && pair.isEqual() && hasSufficientTtl(sourceEntry)) {
                    equal++;
                } else if (hasExpired(sourceEntry, targetEntry)) {
                    expired++;
                    allOwn &= targetEntry == null || target.wrote(targetEntry);
                } else {
                    long written = sourceEntry == null ? wanted.revision() : sourceEntry.modRevision();
                    boolean changedAfterCopy =
                            written > copiedRevision && (targetEntry == null || target.wrote(targetEntry));
                    (changedAfterCopy ? changed : wrong).add(pair.key().toString());
                }
                progress.accept(++seen);
            }
            if (wrong.isEmpty() && allOwn) {
                receipt = new CopyReceipt(present.revision(), digest.hex());
                if (!changed.isEmpty()) {
                    target.confirmThrough(present.revision());
                }
            }
            return new KeyComparison(wanted.revision(), equal, expired, changed, wrong);
        }
    }

    /**
     * Returns the target's revision and key digest as of {@link #compare}, with which a later copy can check that the
     * target is unchanged. Returns null before {@code compare} has run, or if it found a mismatch or another client's
     * write in the target.
     */
    public @Nullable CopyReceipt receipt() {
        return receipt;
    }

    /**
     * Returns whether the key has no lease, or its lease's granted TTL in the target is at least that in the source. It
     * may be longer, because the target may enforce a minimum TTL.
     */
    private boolean hasSufficientTtl(KeyValue entry) {
        return entry.lease() == 0 || target.ttlSeconds(entry.lease()) >= source.ttlSeconds(entry.lease());
    }

    /**
     * Returns whether a key's source and target entries differ because the key's lease has expired in one of the two
     * stores. An entry is null if its store lacks the key.
     */
    private boolean hasExpired(@Nullable KeyValue sourceEntry, @Nullable KeyValue targetEntry) {
        if (sourceEntry == null) {
            KeyValue copied = Objects.requireNonNull(targetEntry);
            return copied.lease() != 0 && source.mayHaveExpired(copied.lease());
        }
        // The target also reports a lease as expired if it was never granted there. That happens for keys written to
        // the source after the copy, so exclude those.
        return sourceEntry.lease() != 0
                && sourceEntry.modRevision() <= copiedRevision
                && target.hasExpired(sourceEntry.lease());
    }

    /**
     * Deletes the key that marks the target as holding an unfinished copy, after which the target is ready for normal
     * use.
     *
     * @return the target's revision
     */
    public long finish() {
        return target.finish();
    }
}
