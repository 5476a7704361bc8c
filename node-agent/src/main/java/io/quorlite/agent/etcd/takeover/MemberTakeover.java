package io.quorlite.agent.etcd.takeover;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.etcdformat.EtcdContents;
import io.quorlite.internal.storage.directory.PreparedDirectory;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.takeover.EtcdConversion;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the steps of one member's takeover, from reading etcd's files to storing the identity. */
final class MemberTakeover {
    private static final Logger log = LoggerFactory.getLogger(MemberTakeover.class);
    private static final long LOG_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();
    private static final int DOWNLOADS_MAX = 10;

    private final EtcdDirectory etcd;
    private final TakeoverPeers peers;
    private final Timing timing;
    private final PreparedDirectory directory;
    private volatile TakeoverState state; // volatile: the peer port's threads read this field
    private int failedDownloads;

    /**
     * The pauses and limits of a takeover.
     *
     * @param absence how long a participant may be unreachable
     * @param progress how long reachable participants may take to convert the data
     * @param linger how long a member still responds after it has refused, so that its peers reach the same decision
     */
    record Timing(Duration poll, Duration absence, Duration progress, Duration linger) {
        static final Timing DEFAULT =
                new Timing(Duration.ofMillis(200), Duration.ofMinutes(10), Duration.ofHours(2), Duration.ofSeconds(3));
    }

    private MemberTakeover(
            EtcdDirectory etcd, TakeoverPeers peers, Timing timing, PreparedDirectory directory, TakeoverState state) {
        this.etcd = etcd;
        this.peers = peers;
        this.timing = timing;
        this.directory = directory;
        this.state = state;
    }

    /** Takes over a directory that has etcd's files and no identity, or resumes an interrupted takeover. */
    static void run(EtcdDirectory etcd, TakeoverPeers peers, Timing timing) throws IOException {
        etcd.requireStopped();
        try (PreparedDirectory directory = PreparedDirectory.open(etcd.root())) {
            TakeoverState stored = TakeoverFile.read(etcd.root());
            if (directory.hasData() && (stored == null || stored.started())) {
                throw etcd.refusal(
                        ErrorKind.CONFLICT,
                        "the directory also has data of Quorlite, whose file 'identity' is missing",
                        "Put that file back. " + TakeoverRound.START_OVER);
            }
            TakeoverState state = read(etcd);
            if (stored != null
                    && stored.summary().fingerprint().equals(state.summary().fingerprint())
                    && directory.hasLogAndDatabase()) {
                state = state.preparedFor(stored.plan());
            }
            new MemberTakeover(etcd, peers, timing, directory, state).agree();
        }
    }

    private static TakeoverState read(EtcdDirectory etcd) throws IOException {
        if (!etcd.hasWal()) {
            throw etcd.refusal(
                    ErrorKind.REFUSED_UNSAFE,
                    "there is no WAL in " + etcd.wal() + ", so the database may lack acknowledged writes",
                    "If etcd ran with --wal-dir, pass the same flag. To use the database alone, create a new data"
                            + " directory from it with 'etcdutl snapshot restore --skip-hash-check'.");
        }
        log.info("reading etcd's data in {}", etcd.root());
        String stamp = etcd.stamp();
        try {
            MemberSummary summary = etcd.summary();
            etcd.requireUnchanged(stamp);
            return new TakeoverState(summary, stamp, null, false, false);
        } catch (DamagedBackupException e) {
            etcd.requireUnchanged(stamp);
            throw etcd.refusal(
                    ErrorKind.CORRUPTION,
                    String.valueOf(e.getMessage()),
                    "Start etcd on all members again. If this member fails, replace it, or restore a snapshot. Then stop"
                            + " etcd with SIGTERM and start Quorlite again.");
        }
    }

    private void agree() throws IOException {
        peers.publish(() -> state);
        boolean alone = state.summary().members().stream()
                .allMatch(member -> member.id() == state.summary().id());
        try (Closeable unused = alone ? () -> {} : peers.serve(etcd.database())) {
            PeerSurvey survey = new PeerSurvey(peers, state.summary().members());
            long began = System.nanoTime();
            long reached = began;
            long logged = began - LOG_INTERVAL_NANOS;
            while (!state.started()) {
                TakeoverStep step = survey.poll(state).next();
                long now = System.nanoTime();
                if (step instanceof TakeoverStep.Await await) {
                    reached = survey.reached(await.members()) ? now : reached;
                    requireInTime(now - reached, timing.absence(), survey, await.members());
                    requireInTime(now - began, timing.progress(), survey, await.members());
                    if (now - logged >= LOG_INTERVAL_NANOS) {
                        logged = now;
                        log.info("the takeover of etcd's data is waiting for {}", survey.describe(await.members()));
                    }
                    pause(timing.poll());
                } else if (step instanceof TakeoverStep.Prepare prepare) {
                    prepare(prepare.plan(), prepare.source());
                    reached = System.nanoTime();
                } else if (step instanceof TakeoverStep.Start start) {
                    start(start.plan());
                } else if (step instanceof TakeoverStep.StartEmpty start) {
                    discard();
                    store(state.preparedFor(start.plan()));
                    start(start.plan());
                } else if (step instanceof TakeoverStep.Refuse refuse) {
                    pause(alone ? Duration.ZERO : timing.linger());
                    throw etcd.refusal(ErrorKind.REFUSED_UNSAFE, refuse.reason(), refuse.remedy());
                }
            }
        }
    }

    private void requireInTime(long waitedNanos, Duration limit, PeerSurvey survey, List<EtcdMember> awaited) {
        if (waitedNanos > limit.toNanos()) {
            throw etcd.refusal(
                    ErrorKind.UNREACHABLE,
                    "waited " + limit.toSeconds() + " s for " + survey.describe(awaited),
                    "Start Quorlite on every voting member, each with its etcd data directory. If that member is lost,"
                            + " has never run or has another address, start etcd again on all members, and follow the"
                            + " advice of --quorlite-check.");
        }
    }

    private void prepare(TakeoverPlan plan, MemberSummary source) throws IOException {
        discard();
        boolean local = source.id() == state.summary().id();
        Path file = local ? etcd.database() : directory.staging().resolve("etcd.db");
        if (!local && !download(source, file)) {
            pause(timing.poll().multipliedBy(failedDownloads));
            return;
        }
        log.info("converting the etcd database of {} at revision {}", source.label(), plan.revision());
        directory.fill(
                plan.identity(state.summary().id()),
                plan.index(),
                plan.term(),
                database -> EtcdConversion.convert(file, database, plan.index(), plan.term()));
        if (!local) {
            DurableFile.delete(file);
        }
        etcd.requireUnchanged(state.stamp());
        store(state.preparedFor(plan));
    }

    /** Copies and verifies the source's database. Returns false if the attempt failed and may be retried. */
    private boolean download(MemberSummary source, Path file) throws IOException {
        List<String> urls = source.member(source.id()).orElseThrow().peerUrls();
        String url = urls.get(failedDownloads % urls.size());
        try {
            peers.download(url, file);
            if (!EtcdContents.of(file).equals(source.data())) {
                throw new IOException("the copy differs from the database that the member described");
            }
            return true;
        } catch (IOException e) {
            Files.deleteIfExists(file);
            String failure = "copying the etcd database of " + source.label() + " from " + url + " failed: " + e;
            if (++failedDownloads == DOWNLOADS_MAX) {
                throw etcd.refusal(
                        ErrorKind.UNREACHABLE, failure, "Check the network and the free disk space, and start again.");
            }
            log.warn("{}; retrying", failure);
            return false;
        }
    }

    /**
     * Withdraws this member's published plan, and deletes any database that it converted earlier. The takeover state is
     * stored first: its presence on disk shows that any files that the next conversion leaves are safe to delete.
     */
    private void discard() throws IOException {
        store(state.preparedFor(null));
        directory.clear();
    }

    private void start(TakeoverPlan plan) throws IOException {
        etcd.requireUnchanged(state.stamp());
        directory.commit(plan.identity(state.summary().id()));
        store(state.asStarted());
        log.info("took over etcd's cluster {} at revision {}", LeafIdentity.hex(plan.clusterId()), plan.revision());
    }

    private void store(TakeoverState next) throws IOException {
        TakeoverFile.write(etcd.root(), next);
        state = next;
    }

    private static void pause(Duration duration) throws InterruptedIOException {
        try {
            Thread.sleep(duration.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the takeover of etcd's data was interrupted");
        }
    }
}
