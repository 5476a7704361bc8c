package io.quorlite.node.internal.data.backup.continuous;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.changes.RecoveryPoint;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.node.internal.data.backup.continuous.FaultyTarget.Fault;
import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testing.Seeds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs three members through a seeded sequence of lost uploaders, wrong clocks, outages, rollbacks, trial restores and
 * a refounding, over about ten simulated days with a retention of four. The verdict: a restore that succeeds equals the
 * acknowledged history at its time, and no retained write with a sound time is out of reach.
 */
@Timeout(1200)
@RealTime
@SafetyVerdict
@Full
class BackupSimulationTest {
    private static final Duration RETENTION = Duration.ofDays(4);

    private enum Step {
        LEADER_CHANGE,
        UPLOADER_LOST,
        LEADER_AHEAD,
        LEADER_BEHIND,
        UPLOADER_AHEAD,
        OUTAGE,
        UNMARKED_WRITE,
        ROLLBACK,
        TRIAL_RESTORE,
        DAYS_PASS
    }

    @TempDir
    Path temp;

    /** The acknowledged keys, by the true time from which the cluster had them. */
    private final TreeMap<Long, List<KeyValue>> history = new TreeMap<>();

    /** The times that must be restorable unless they have expired. */
    private final TreeSet<Long> sound = new TreeSet<>();

    /** One time in each fault, at which a restore must be right or refuse. */
    private final TreeSet<Long> doubtful = new TreeSet<>();

    private final TreeMap<Long, Step> stepStarts = new TreeMap<>();

    private Fault target = Fault.NONE;
    private @Nullable String refusal;

    @SuppressWarnings("NullAway.Init") // set by the test
    private Random random;

    @SuppressWarnings("NullAway.Init") // set by the test
    private LoopbackCluster cluster;

    @SuppressWarnings("NullAway.Init") // set by the test
    private UploadingMembers uploads;

    static long[] seeds() {
        return Seeds.take(4);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void restoreThatSucceedsEqualsTheAcknowledgedHistory(long seed) throws Exception {
        random = new Random(seed);
        try (LoopbackCluster started = new LoopbackCluster(
                        temp.resolve("cluster"), config -> config.electionTimeout(Duration.ofMillis(500)));
                UploadingMembers members = new UploadingMembers(temp)) {
            cluster = started;
            uploads = members;
            uploads.retention = RETENTION;
            startAll();
            settle();
            List<Step> steps = new ArrayList<>(List.of(Step.values()));
            steps.add(Step.DAYS_PASS);
            Collections.shuffle(steps, random);
            steps.addAll(
                    0,
                    List.of(
                            Step.DAYS_PASS,
                            Step.DAYS_PASS,
                            Step.DAYS_PASS,
                            Step.DAYS_PASS,
                            Step.DAYS_PASS,
                            Step.DAYS_PASS));
            for (Step step : steps) {
                stepStarts.put(uploads.now(), step);
                run(step);
                settle();
            }
            refound();
        }
        assertThat(uploads.restore(RecoveryPoint.LATEST).keys())
                .as("seed %d, latest", seed)
                .isEqualTo(history.lastEntry().getValue());
        assertThat(isRestored(history.firstKey(), seed))
                .as("seed %d: the first write has expired", seed)
                .isFalse();
        for (long millis : sound.tailSet(uploads.now() - RETENTION.toMillis())) {
            assertThat(isRestored(millis, seed))
                    .as("seed %d, %s: %s", seed, Instant.ofEpochMilli(millis), refusal)
                    .isTrue();
        }
        for (long millis : doubtful) {
            var unused = isRestored(millis, seed);
        }
    }

    /** Restores to a time, and checks the result unless the restore refuses. */
    private boolean isRestored(long millis, long seed) throws Exception {
        List<KeyValue> restored;
        try {
            restored = uploads.restore(RecoveryPoint.atTime(millis)).keys();
        } catch (AgentException e) {
            refusal = e.getMessage();
            assertThat(e.code()).as("seed %d: %s", seed, refusal).isIn("AMBIGUOUS_POINT", "NOT_IN_BACKUP");
            return false;
        }
        assertThat(restored)
                .as("seed %d, %s in %s", seed, Instant.ofEpochMilli(millis), stepStarts.floorEntry(millis))
                .isEqualTo(history.floorEntry(millis).getValue());
        return true;
    }

    private void run(Step step) throws Exception {
        switch (step) {
            case LEADER_CHANGE -> {
                int next = cluster.follower();
                get(leader().transferLeadership(
                                cluster.member(next).status().replication().memberId()));
            }
            case UPLOADER_LOST -> {
                String node = uploads.status(leader()).node();
                if (!node.equals(leaderName())) {
                    uploads.kill(node);
                    sound.add(write());
                    uploads.awaitUploaded(leader());
                    uploads.start(node, member(node));
                }
            }
            case LEADER_AHEAD ->
                withWrongClock(leaderName(), Duration.ofDays(30).toMillis());
            case LEADER_BEHIND -> withWrongClock(leaderName(), -uploads.now() + 1_000);
            case UPLOADER_AHEAD ->
                withWrongClock(
                        uploads.status(leader()).node(), Duration.ofDays(400).toMillis());
            case OUTAGE -> {
                setTarget(Fault.DOWN);
                sound.add(write());
                doubtful.add(pause());
                sound.add(write());
                stopAll();
                var unused = pause();
                startAll();
                setTarget(Fault.NONE);
            }
            case UNMARKED_WRITE -> {
                forEachNode(uploads::stop);
                var unused = pause();
                unused = put(); // as just before a power failure
                doubtful.add(pause());
                cluster.close();
                unused = pause();
                startAll();
            }
            case ROLLBACK -> rollBack();
            case TRIAL_RESTORE -> restoreForATrial();
            case DAYS_PASS -> {
                long before = uploads.recordedBaseIndex(leader());
                long[] nextDayNanos = {System.nanoTime()};
                // A new uploader continues from the last published running time, so a takeover can lose the day.
                await("a base backup", () -> {
                    if (System.nanoTime() - nextDayNanos[0] >= 0) {
                        var unused = uploads.advance(Duration.ofHours(25));
                        sound.add(write()); // the base backup is due at once, so it may or may not have that write
                        nextDayNanos[0] =
                                System.nanoTime() + Duration.ofSeconds(15).toNanos();
                    }
                    return uploads.recordedBaseIndex(leader()) > before;
                });
            }
        }
    }

    /** Gives a node a wrong clock for a few writes, by a restart of its backup or while it runs. */
    private void withWrongClock(String node, long errorMillis) throws Exception {
        for (long error : new long[] {errorMillis, 0}) {
            boolean restarts = random.nextBoolean();
            var unused = pause();
            if (restarts) {
                uploads.stop(node);
            }
            uploads.clockError(node).set(error);
            if (restarts) {
                uploads.start(node, member(node));
            }
            uploads.awaitMarked(leaderName());
            for (int i = 0; i < 2 && error != 0; i++) {
                doubtful.add(write() + 1);
                uploads.awaitUploaded(leader());
            }
        }
    }

    /**
     * Copies all disks, runs until another base backup, puts the copies back, and writes past the old head while the
     * target is down.
     */
    private void rollBack() throws Exception {
        List<KeyValue> image = history.lastEntry().getValue();
        stopAll();
        UploadLoopTest.copyTree(temp.resolve("cluster"), temp.resolve("image"));
        startAll();
        settle();
        run(Step.DAYS_PASS);
        settle();
        int timeline = uploads.status(leader()).timeline();
        long oldHead = leader().status().replication().lastIndex();
        stopAll();
        FileTrees.delete(temp.resolve("cluster"));
        Files.move(temp.resolve("image"), temp.resolve("cluster"));
        history.put(pause(), image);
        target = Fault.DOWN;
        startAll();
        doubtful.add(write() + 1);
        for (int i = 0; i < 1_000 && leader().status().replication().lastIndex() <= oldHead + 10; i++) {
            var unused = put();
        }
        uploads.awaitMarked(leaderName());
        setTarget(Fault.NONE);
        awaitTimelineAfter(timeline);
        dropOtherChanges(List.of(RecoveryPoint.LATEST));
    }

    /** Lets a trial continue the target while the cluster is idle or down, and then follows the warning's advice. */
    private void restoreForATrial() throws Exception {
        boolean down = random.nextBoolean();
        if (down) {
            stopAll();
        }
        var unused = pause();
        try (MemberStore trial = uploads.refound(temp.resolve("trial"))) {
            uploads.start("trial", trial);
            uploads.awaitUploaded(trial);
            await("an early warning", () -> down || uploads.status(leader()).fork() != null);
            doubtful.add(pause() + 1);
            LoopbackCluster.put(trial, "junk", "1");
            uploads.awaitUploaded(trial);
            uploads.kill("trial");
        }
        uploads.continues = "";
        if (down) {
            startAll();
        }
        dropOtherChanges(List.of(RecoveryPoint.LATEST, RecoveryPoint.atTime(uploads.now())));
    }

    /** Checks that a restore refuses some points, and then keeps the cluster's data, as the warning offers. */
    private void dropOtherChanges(List<RecoveryPoint> ambiguous) throws Exception {
        // an earlier warning's advice would not drop the changes that a trial has made since
        await("a warning that names the other timeline's last change", () -> {
            String warning = String.valueOf(uploads.status(leader()).fork());
            try (BackupTarget listed = uploads.open()) {
                return Branch.ends(Branch.allIn(listed)).entrySet().stream()
                        .anyMatch(end -> warning.endsWith(".t" + end.getKey() + "-" + end.getValue()));
            }
        });
        for (RecoveryPoint point : ambiguous) {
            assertThatThrownBy(() -> uploads.restore(point)).hasMessageStartingWith("The backup has two");
        }
        ContinuousStatus warned = uploads.status(leader());
        stopAll();
        var unused = pause();
        uploads.continues = String.valueOf(warned.fork()).replaceFirst("(?s).*=", "");
        startAll();
        awaitTimelineAfter(warned.timeline());
    }

    /** Loses all disks. An empty cluster must leave the backup alone, and a restored cluster must continue it. */
    private void refound() throws Exception {
        stopAll();
        uploads.continues = "";
        try (MemberStore empty = MemberStore.open(DatastoreConfig.inDirectory(temp.resolve("empty")))) {
            uploads.start("empty", empty);
            assertThat(uploads.awaitFailure(empty)).contains("To bring that data back");
            uploads.kill("empty");
        }
        doubtful.add(pause() - 1);
        try (MemberStore founder = uploads.refound(temp.resolve("founder"))) {
            assertThat(ClientData.keysAt(founder, 0))
                    .isEqualTo(history.lastEntry().getValue());
            uploads.start("founder", founder);
            uploads.awaitUploaded(founder);
            sound.add(pause());
            LoopbackCluster.put(founder, "after the refounding", "1");
            history.put(uploads.now(), ClientData.keysAt(founder, 0));
            uploads.awaitUploaded(founder);
            uploads.stop("founder");
        }
    }

    private void awaitTimelineAfter(int timeline) {
        await(
                "a new timeline",
                () -> uploads.status(leader()).timeline() > timeline
                        && uploads.status(leader()).earliest() != null);
    }

    private void settle() throws Exception {
        uploads.awaitMarked(leaderName());
        uploads.awaitUploaded(leader());
        sound.add(write());
        uploads.awaitUploaded(leader());
    }

    private long pause() {
        return uploads.advance(Duration.ofSeconds(60 + random.nextInt(1_200)));
    }

    /** Writes after a pause, and returns the true time of the write. */
    private long write() throws Exception {
        var unused = pause();
        long millis = put();
        uploads.awaitMarked(leaderName());
        return millis;
    }

    private long put() throws Exception {
        LoopbackCluster.put(leader(), "key-" + random.nextInt(20), "value " + random.nextInt());
        history.put(uploads.now(), ClientData.keysAt(leader(), 0));
        return uploads.now();
    }

    private void startAll() throws Exception {
        cluster.startAll();
        for (int member = 0; member < LoopbackCluster.SIZE; member++) {
            uploads.start("n" + member, cluster.member(member), target);
        }
        uploads.awaitMarked(leaderName());
    }

    private void stopAll() {
        forEachNode(uploads::stop);
        cluster.close();
    }

    private void setTarget(Fault fault) {
        target = fault;
        forEachNode(node -> uploads.target(node).set(fault));
    }

    private static void forEachNode(Consumer<String> action) {
        List.of("n0", "n1", "n2").forEach(action);
    }

    private MemberStore member(String node) {
        return cluster.member(Integer.parseInt(node.substring(1)));
    }

    private String leaderName() throws Exception {
        return "n" + cluster.leader();
    }

    private MemberStore leader() throws Exception {
        return cluster.member(cluster.leader());
    }
}
