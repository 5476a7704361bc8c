package io.quorlite.agent.copy;

import io.quorlite.agent.refusal.ExitCode;
import io.quorlite.agent.refusal.Refusal;
import io.quorlite.history.IndexSize;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies all keys of a source to a target, in three steps that go through both once and have a page of each in memory:
 * {@link #look}, {@link #copy}, {@link #compare}. After an interruption the same steps go on with what is there, and write
 * only what differs. Each step tells how many keys it has seen. For one thread.
 */
public final class Copier {
    private final Source source;
    private final Target target;
    private long copiedRevision;
    private @Nullable CopyReceipt receipt;

    public Copier(Source source, Target target) {
        this.source = source;
        this.target = target;
    }

    /** What there is to be copied; changes nothing. */
    public Contents look(LongConsumer progress) {
        try (Entries entries = new WantedEntries(source.entries())) {
            long keys = 0;
            long bytes = 0;
            long leased = 0;
            long keyBytes = 0;
            Names tooLarge = new Names();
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
     * Makes the target have what the source has now.
     *
     * @return how many keys it wrote, or deleted because the source has them no more
     * @throws Refusal if it is not empty, or somebody else writes to it
     */
    public long copy(LongConsumer progress) {
        target.begin();
        try (Entries wanted = new WantedEntries(source.entries());
                Entries present = target.entries()) {
            copiedRevision = wanted.revision();
            Pairs pairs = new Pairs(wanted, present);
            long seen = 0;
            long written = 0;
            while (pairs.next()) {
                written += settle(pairs.inSource(), pairs.inTarget()) ? 1 : 0;
                target.flushOld();
                progress.accept(++seen);
            }
            target.flush();
            return written;
        }
    }

    private boolean settle(@Nullable Entry wanted, @Nullable Entry present) {
        if (wanted != null && present != null && wanted.isAs(present)) {
            return false;
        }
        if (present != null && !target.wrote(present)) {
            throw new Refusal(
                    ExitCode.CONFLICT,
                    "WRITTEN_TO",
                    "Somebody else has written " + present.name() + " to " + target.name()
                            + " since the copy was begun. It is left as it is, and so is the rest.",
                    "");
        }
        if (wanted == null) {
            target.delete(Objects.requireNonNull(present).key());
            return true;
        }
        if (wanted.isLeased()) {
            long seconds = source.ttlSeconds(wanted.lease());
            if (seconds <= 0) {
                return false; // it ended since it was listed
            }
            target.grant(wanted.lease(), seconds);
        }
        target.put(wanted);
        return true;
    }

    /**
     * Reads both once more. What was written to the source since it was copied is told apart: a copy that is made again
     * takes it over.
     */
    public Comparison compare(LongConsumer progress) {
        try (Entries wanted = new WantedEntries(source.entries());
                Entries present = target.entries()) {
            Pairs pairs = new Pairs(wanted, present);
            Names changed = new Names();
            Names wrong = new Names();
            long equal = 0;
            long expired = 0;
            boolean allOwn = true;
            CopyReceipt.Digest digest = new CopyReceipt.Digest();
            long seen = 0;
            while (pairs.next()) {
                Entry here = pairs.inSource();
                Entry there = pairs.inTarget();
                if (there != null) {
                    digest.add(there);
                }
                if (here != null && there != null && here.isAs(there) && livesAsLong(here)) {
                    equal++;
                } else if (hasExpired(here, there)) {
                    expired++;
                    allOwn &= there == null || target.wrote(there);
                } else {
                    Entry either = Objects.requireNonNull(here == null ? there : here);
                    long written = here == null ? wanted.revision() : here.revision();
                    boolean since = written > copiedRevision && (there == null || target.wrote(there));
                    (since ? changed : wrong).add(either.name());
                }
                progress.accept(++seen);
            }
            if (wrong.isEmpty() && allOwn) {
                receipt = new CopyReceipt(present.revision(), digest.hex());
                if (!changed.isEmpty()) {
                    target.confirmThrough(present.revision());
                }
            }
            return new Comparison(wanted.revision(), equal, expired, changed, wrong);
        }
    }

    /** Returns the target's state as {@link #compare} found it; null before that, or if other clients had written to the target. */
    public @Nullable CopyReceipt receipt() {
        return receipt;
    }

    /** A target may have a shortest time that it grants. */
    private boolean livesAsLong(Entry entry) {
        return !entry.isLeased() || target.ttlSeconds(entry.lease()) >= source.ttlSeconds(entry.lease());
    }

    /** One of them has the key no more, or not much longer, because its time was over there. */
    private boolean hasExpired(@Nullable Entry here, @Nullable Entry there) {
        if (here == null) {
            Entry copied = Objects.requireNonNull(there);
            return copied.isLeased() && source.hasEnded(copied.lease());
        }
        // A lease of what was written since is not over in the target: it was never there.
        return here.isLeased() && here.revision() <= copiedRevision && target.hasEnded(here.lease());
    }

    /**
     * Ends a copy that is whole: the target is a store like any other.
     *
     * @return its revision
     */
    public long finish() {
        return target.finish();
    }
}
