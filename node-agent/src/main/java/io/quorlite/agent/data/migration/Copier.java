package io.quorlite.agent.data.migration;

import io.quorlite.agent.support.error.AgentException;
import io.quorlite.agent.support.error.ExitCode;
import io.quorlite.internal.kvstore.index.IndexSize;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies all keys from a source to a target in three steps: {@link #scan}, {@link #copy}, {@link #compare}. Each step
 * is a single pass that holds one page of keys per store in memory, and reports the number of keys processed to a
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
        try (EntryCursor entries = new FilteredEntries(source.entries())) {
            long keys = 0;
            long bytes = 0;
            long leased = 0;
            long keyBytes = 0;
            KeySample tooLarge = new KeySample();
            for (Entry entry = entries.next(); entry != null; entry = entries.next()) {
                keys++;
                bytes += entry.bytes();
                keyBytes += entry.key().size();
                leased += entry.isLeased() ? 1 : 0;
                if (entry.bytes() > target.entryBytesMax()) {
                    tooLarge.add(entry.name() + " (" + entry.bytes() + " bytes)");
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
        try (EntryCursor wanted = new FilteredEntries(source.entries());
                EntryCursor present = target.entries()) {
            copiedRevision = wanted.revision();
            MergeCursor pairs = new MergeCursor(wanted, present);
            long seen = 0;
            long written = 0;
            while (pairs.next()) {
                written += syncKey(pairs.inSource(), pairs.inTarget()) ? 1 : 0;
                progress.accept(++seen);
            }
            target.flush();
            return written;
        }
    }

    private boolean syncKey(@Nullable Entry wanted, @Nullable Entry present) {
        if (wanted != null && present != null && wanted.hasSameContent(present)) {
            var unused =
                    grantLease(wanted); // an earlier run has copied the key, and nothing has renewed its lease since
            return false;
        }
        if (present != null && !target.wrote(present)) {
            throw new AgentException(
                    ExitCode.CONFLICT,
                    "WRITTEN_TO",
                    "Another client wrote key " + present.name() + " to " + target.name()
                            + " after the copy began. The copy stopped without overwriting the key.",
                    "");
        }
        if (wanted == null) {
            target.delete(Objects.requireNonNull(present).key());
            return true;
        }
        if (!grantLease(wanted)) {
            return false;
        }
        target.put(wanted);
        return true;
    }

    /** Grants the key's lease in the target, if it has one. Returns false if the lease expired after the key was listed. */
    private boolean grantLease(Entry wanted) {
        long seconds = wanted.isLeased() ? source.ttlSeconds(wanted.lease()) : 0;
        if (seconds > 0) {
            target.grant(wanted.lease(), seconds);
        }
        return seconds > 0 || !wanted.isLeased();
    }

    /**
     * Reads source and target again and compares them key by key. Keys that changed at the source after they were
     * copied are reported separately from other mismatches, because repeating the copy transfers them.
     */
    public KeyComparison compare(LongConsumer progress) {
        try (EntryCursor wanted = new FilteredEntries(source.entries());
                EntryCursor present = target.entries()) {
            MergeCursor pairs = new MergeCursor(wanted, present);
            KeySample changed = new KeySample();
            KeySample wrong = new KeySample();
            long equal = 0;
            long expired = 0;
            boolean allOwn = true;
            CopyReceipt.Digest digest = new CopyReceipt.Digest();
            long seen = 0;
            while (pairs.next()) {
                Entry sourceEntry = pairs.inSource();
                Entry targetEntry = pairs.inTarget();
                if (targetEntry != null) {
                    digest.add(targetEntry);
                }
                if (sourceEntry != null
                        && targetEntry != null
                        && sourceEntry.hasSameContent(targetEntry)
                        && hasSufficientTtl(sourceEntry)) {
                    equal++;
                } else if (hasExpired(sourceEntry, targetEntry)) {
                    expired++;
                    allOwn &= targetEntry == null || target.wrote(targetEntry);
                } else {
                    Entry either = Objects.requireNonNull(sourceEntry == null ? targetEntry : sourceEntry);
                    long written = sourceEntry == null ? wanted.revision() : sourceEntry.revision();
                    boolean changedAfterCopy =
                            written > copiedRevision && (targetEntry == null || target.wrote(targetEntry));
                    (changedAfterCopy ? changed : wrong).add(either.name());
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
    private boolean hasSufficientTtl(Entry entry) {
        return !entry.isLeased() || target.ttlSeconds(entry.lease()) >= source.ttlSeconds(entry.lease());
    }

    /**
     * Returns whether a key's source and target entries differ because the key's lease has expired in one of the two
     * stores. An entry is null if its store lacks the key.
     */
    private boolean hasExpired(@Nullable Entry sourceEntry, @Nullable Entry targetEntry) {
        if (sourceEntry == null) {
            Entry copied = Objects.requireNonNull(targetEntry);
            return copied.isLeased() && source.mayHaveExpired(copied.lease());
        }
        // The target also reports a lease as expired if it was never granted there. That happens for keys written to
        // the source after the copy, so exclude those.
        return sourceEntry.isLeased()
                && sourceEntry.revision() <= copiedRevision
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
