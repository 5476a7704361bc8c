package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.changes.ChangeFeed;
import io.quorlite.node.internal.data.backup.continuous.UploadState.Progress;
import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

/**
 * The state that all tasks of a node's continuous backup share, such as the datastore, the settings and the backup
 * target. An instance is valid for one set of settings. Thread-safe.
 *
 * @param staging a local directory for temporary files, which the node cleans at startup
 * @param runningOffset {@link UploadState#runningMillis} minus the steady clock, while this member is the uploader
 */
record BackupContext(
        MemberStore store,
        String node,
        ContinuousSettings settings,
        BackupTarget target,
        Path staging,
        BackupClock clock,
        ChangeFeed feed,
        BackupKey key,
        TimelineClaim claim,
        AtomicLong runningOffset) {

    /** Creates the context, and opens the feed of this member's committed changes. The caller must close the feed. */
    static BackupContext open(
            MemberStore store,
            String node,
            ContinuousSettings settings,
            BackupTarget target,
            Path staging,
            BackupClock clock) {
        BackupKey key = new BackupKey(settings.passphraseFile());
        TimelineClaim claim =
                new TimelineClaim(target, key, UploadLoop.hex(store.status().clusterId()), settings.continues());
        return new BackupContext(
                store,
                node,
                settings,
                target,
                staging,
                clock,
                store.openChangeFeed(clock::millis, clock::steadyMillis),
                key,
                claim,
                new AtomicLong());
    }

    UploadTiming timing() {
        return new UploadTiming(settings.interval(), settings.retention());
    }

    /** Returns this member's ID, in hexadecimal. */
    String member() {
        return UploadLoop.hex(store.recentReplication().memberId());
    }

    /** Returns the current value of {@link UploadState#runningMillis}. */
    long runningMillis() {
        return runningOffset.get() + clock.steadyMillis();
    }

    /**
     * Returns the state update that records a successful operation on the timeline {@code own}. The update does nothing
     * if the cluster has moved to another timeline meanwhile.
     */
    UnaryOperator<UploadState> effect(TimelineClaim.Own own, UnaryOperator<Progress> change) {
        return state -> {
            Progress progress = state.progress();
            return progress != null && progress.targetId().equals(own.marker().id())
                    ? state.withProgress(change.apply(progress)).withRunning(runningMillis())
                    : state;
        };
    }
}
