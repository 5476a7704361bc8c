package io.quorlite.internal.statemachine;

import io.quorlite.internal.command.RestoreStep;
import io.quorlite.internal.mvcc.KeySpace;
import io.quorlite.internal.mvcc.Revision;
import org.jspecify.annotations.Nullable;

/**
 * Applies the {@link RestoreStep} commands of an online restore, which upload a backup through the Raft log and then
 * switch to it. A step that is out of order has no effect. Used only by the apply thread.
 */
final class RestoreSteps {
    /**
     * The minimum amount by which the revision after an online restore must exceed the current revision. Other commands
     * may follow the restore's last step in the same log entry. They still run on the old data and raise its revision,
     * which must stay below the new one.
     */
    private static final long REVISIONS_LEFT_MIN = 1 << 20;

    private final StagingStore store;
    private final KeySpace keys;
    private final StateHash hash;
    private volatile @Nullable Staging staging; // other threads read the progress

    RestoreSteps(StagingStore store, KeySpace keys, StateHash hash) {
        this.store = store;
        this.keys = keys;
        this.hash = hash;
        this.staging = store.staging();
    }

    @Nullable Staging staging() {
        return staging;
    }

    Outcome apply(RestoreStep step) {
        Staging before = staging;
        if (before != null && before.isMarkedForLoading()) {
            // the restore was already completed by an earlier command of this log entry
            return new Outcome.Staged(false);
        }
        if (step instanceof RestoreStep.Begin begin) {
            return begin(begin);
        }
        if (before == null || before.id() != step.id()) {
            return new Outcome.Staged(false);
        }
        if (step instanceof RestoreStep.Chunk chunk) {
            return add(chunk, before);
        }
        if (step instanceof RestoreStep.Load load) {
            return load(load, before);
        }
        store.dropStaging();
        staging = null;
        hash.stagingDropped(before.id());
        return new Outcome.Staged(true);
    }

    private Outcome begin(RestoreStep.Begin begin) {
        if (begin.bytes() <= 0) {
            return new Outcome.Staged(false);
        }
        Staging begun = Staging.of(begin.id(), begin.bytes());
        if (staging != null && staging.id() == begin.id()) {
            return new Outcome.Staged(
                    begun.equals(staging)); // this restore has already begun; keep the chunks stored so far
        }
        store.beginStaging(begun);
        staging = begun;
        hash.staged(begun);
        return new Outcome.Staged(true);
    }

    private Outcome add(RestoreStep.Chunk chunk, Staging before) {
        if (chunk.offset() != before.staged()
                || chunk.data().isEmpty()
                || chunk.data().length() > before.bytes() - before.staged()) {
            return new Outcome.Staged(false);
        }
        Staging after = before.with(chunk.data());
        store.stage(chunk.offset(), chunk.data(), after);
        staging = after;
        hash.staged(after);
        return new Outcome.Staged(true);
    }

    private Outcome load(RestoreStep.Load load, Staging before) {
        if (!before.isComplete()
                || before.hash() != load.hash()
                || load.revision() < keys.currentRevision() + REVISIONS_LEFT_MIN
                || load.revision() > Revision.MAIN_MAX / 2) {
            return new Outcome.Staged(false);
        }
        Staging marked = before.markedForLoading(load.revision());
        store.markForLoading(marked);
        staging = marked;
        hash.staged(marked);
        return new Outcome.Loading(load.revision());
    }
}
