package io.quorlite.node.internal.cluster.pki;

import io.quorlite.datastore.SystemRecords;
import io.quorlite.datastore.internal.MembershipControl;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.cluster.pki.CaRecords.CaRecord;
import io.quorlite.node.internal.cluster.pki.CaRecords.State;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.replication.Member;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import io.quorlite.system.SystemTxn.Change;
import io.quorlite.system.SystemTxn.Condition;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Rotates the cluster's CA so that members trust each other throughout. The phases are:
 *
 * <ol>
 *   <li>{@code BELIEVE}: The new CA is stored in the cluster metadata, and each member trusts both CAs. Once all
 *       members have confirmed that, a grace period starts, in which the new CA issues client and admin certificates
 *       and operators distribute them.
 *   <li>{@code REISSUE}: The new CA issues node certificates too. Once every member has one, the old CA is deleted.
 * </ol>
 *
 * <p>An undo, from either phase, swaps the two CAs and enters {@code REISSUE}. The leader advances the rotation on a
 * background thread. Each step is one transaction, which commits only if the metadata that it read is unchanged. A
 * member that is down blocks the rotation, because otherwise it would come back unable to trust the other members' new
 * certificates. Thread-safe.
 */
public final class CaRotation implements AutoCloseable {
    private static final Logger LOG = Loggers.getLogger(CaRotation.class);
    static final String RECORD = "pki/rotation";
    private static final long POLL_MILLIS = 1_000;

    private final SystemRecords records;
    private final MembershipControl members;
    private final BooleanSupplier isLeader;
    private final KeyEncryptionKeys keys;
    private final InstantSource clock;
    private final ScheduledExecutorService thread;

    public CaRotation(
            SystemRecords records,
            MembershipControl members,
            KeyEncryptionKeys keys,
            BooleanSupplier isLeader,
            InstantSource clock) {
        this.keys = keys;
        this.records = records;
        this.members = members;
        this.isLeader = isLeader;
        this.clock = clock;
        this.thread = Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("authority-rotation"));
    }

    /**
     * The phase of a CA rotation: in {@code BELIEVE} the members start trusting the new CA, and in {@code REISSUE} they
     * get node certificates from it.
     */
    public enum Phase {
        BELIEVE,
        REISSUE
    }

    /**
     * A CA rotation in progress, stored in the system record {@code pki/rotation}.
     *
     * @param from the public key hash of the CA that will be dropped
     * @param to the public key hash of the CA that will remain
     * @param dropAfter the earliest time at which the old CA is dropped, in seconds since the epoch
     * @param undone whether the rotation was reversed, so that {@code to} is the original CA
     * @param trusted whether all members trust {@code to}, which starts the grace period in which clients replace their
     *     certificates
     */
    record Rotation(
            Phase phase, String from, String to, long startedAt, long dropAfter, boolean undone, boolean trusted) {
        Rotation in(Phase next) {
            return new Rotation(next, from, to, startedAt, dropAfter, undone, trusted);
        }

        /**
         * Returns a copy that records that all members trust the new CA as of {@code now}, in seconds since the epoch.
         * The grace period for clients to replace their certificates restarts at {@code now}, because clients could not
         * get certificates from the new CA earlier.
         */
        Rotation trustedAt(long now) {
            return new Rotation(phase, from, to, startedAt, now + dropAfter - startedAt, undone, true);
        }

        Rotation reversed() {
            return new Rotation(Phase.REISSUE, to, from, startedAt, 0, !undone, true);
        }
    }

    /**
     * The progress of a CA rotation, for display.
     *
     * @param waitingFor the names of the members that have not completed the current phase
     * @param dropAfter the time until which clients' old certificates are guaranteed to work, in seconds since the
     *     epoch
     * @param clientFilesReady whether the members already issue client certificates from the new CA
     */
    public record Progress(
            Phase phase,
            String from,
            String to,
            long startedAt,
            boolean undone,
            List<String> waitingFor,
            long dropAfter,
            boolean clientFilesReady) {
        public Progress {
            waitingFor = List.copyOf(waitingFor);
        }
    }

    /** Starts the background thread that advances a rotation while this member is the leader. */
    public void begin() {
        var unused = thread.scheduleWithFixedDelay(this::stepAndLog, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /**
     * Starts a CA rotation, and blocks until the new CA is committed to the cluster metadata.
     *
     * @param next the new CA if the user supplied one; null to generate one
     * @param keepOld the minimum time for which the old CA stays trusted, so that clients can get new certificates
     * @throws IllegalStateException if a rotation is already in progress
     */
    public void start(@Nullable ClusterCa next, long clusterId, Duration keepOld)
            throws IOException, CertificateException {
        DatastoreWaits.awaitOrThrowIo(records.sync(), "reading the cluster metadata");
        SpkiPin old = new CaRecords(records)
                .signingPin()
                .orElseThrow(() -> new IllegalStateException("this cluster has no CA"));
        ClusterCa newCa = next == null ? ClusterCa.create(clusterId, clock.instant()) : next;
        if (newCa.pin().equals(old)) {
            throw new IllegalArgumentException("the new CA has the same key as the current CA");
        }
        KeyEncryptionKeys.Next nextKek = keys.next(unrevokedMembers());
        if (nextKek.shares() == null) {
            LOG.warn("a member runs a version that cannot receive a new key-encryption key, so the new CA's"
                    + " private key is encrypted with the existing one");
        }
        long now = clock.instant().getEpochSecond();
        X509Certificate oldCa = caRecord(CaRecords.recordName(old)).parsed();
        // Limit the grace period to the old CA's validity: clients cannot use their old certificates outside it.
        long validFor = oldCa.getNotBefore().toInstant().getEpochSecond() > now
                ? 0
                : oldCa.getNotAfter().toInstant().getEpochSecond() - now;
        long grace = Math.max(0, Math.min(keepOld.toSeconds(), validFor));
        Rotation rotation =
                new Rotation(Phase.BELIEVE, old.toString(), newCa.pin().toString(), now, now + grace, false, false);
        SystemTxn txn = new SystemTxn(
                List.of(new Condition(RECORD, 0), unchanged(CaRecords.recordName(old))),
                List.of(
                        new Change(RECORD, RecordJson.write(rotation)),
                        new Change(
                                CaRecords.recordName(newCa.pin()),
                                RecordJson.write(CaRecords.encrypted(newCa, nextKek.key(), State.BELIEVED)
                                        .with(nextKek.shares())))));
        if (!DatastoreWaits.awaitOrThrowIo(records.commit(txn), "storing the new CA")) {
            throw new IllegalStateException("a CA rotation is already in progress");
        }
        LOG.info("CA rotation started: {} will replace {}", rotation.to(), rotation.from());
    }

    /**
     * Reverses the rotation in progress, back to the previous CA. A second undo resumes the original rotation. Blocks
     * until the change is recorded.
     *
     * @throws IllegalStateException if no rotation is in progress; a completed rotation cannot be undone
     */
    public void undo() throws IOException {
        DatastoreWaits.awaitOrThrowIo(records.sync(), "reading the cluster metadata");
        SystemRecord found = records.get(RECORD)
                .orElseThrow(() -> new IllegalStateException(
                        "no CA rotation is in progress; a completed rotation cannot be undone"));
        Rotation rotation = RecordJson.read(found, Rotation.class);
        Rotation back = rotation.reversed();
        if (!DatastoreWaits.awaitOrThrowIo(records.commit(step(found, back, false)), "reversing the CA rotation")) {
            throw new IllegalStateException(
                    "the CA rotation advanced concurrently and was not reversed; check its status and retry");
        }
        LOG.info("reversing the CA rotation from {} to {}", rotation.from(), rotation.to());
    }

    /**
     * Returns the IDs of the members that receive the key-encryption key for the new CA's private key. Members whose
     * certificates are revoked are excluded, because they may be compromised.
     */
    private Set<Long> unrevokedMembers() {
        return members.all().stream()
                .map(Member::id)
                .filter(id -> records.get(DenyList.RECORDS + DenyList.MEMBER + LeafIdentity.hex(id))
                        .isEmpty())
                .collect(Collectors.toUnmodifiableSet());
    }

    public Optional<Progress> progress() {
        return records.get(RECORD).map(found -> {
            Rotation rotation = RecordJson.read(found, Rotation.class);
            return new Progress(
                    rotation.phase(),
                    rotation.from(),
                    rotation.to(),
                    rotation.startedAt(),
                    rotation.undone(),
                    waitingFor(rotation),
                    rotation.dropAfter(),
                    rotation.trusted() || rotation.phase() == Phase.REISSUE);
        });
    }

    /**
     * Returns the public key hash of the new CA during a rotation's grace period, in which that CA already issues
     * client and admin certificates but not node certificates. Returns empty at any other time.
     */
    static Optional<SpkiPin> issuerDuringGrace(SystemRecords records) {
        return records.get(RECORD)
                .map(found -> RecordJson.read(found, Rotation.class))
                .filter(rotation -> rotation.phase() == Phase.BELIEVE && rotation.trusted())
                .map(rotation -> SpkiPin.parse(rotation.to()));
    }

    /** Returns the public key hash of the CA that the rotation in progress will drop, or empty without a rotation. */
    static Optional<String> leavingCa(SystemRecords records) {
        return records.get(RECORD)
                .map(found -> RecordJson.read(found, Rotation.class).from());
    }

    private List<String> waitingFor(Rotation rotation) {
        Predicate<NodeCertificate> done = rotation.phase() == Phase.BELIEVE
                ? node -> node.believed().contains(rotation.to())
                : node -> node.issuer().equals(rotation.to());
        return members.all().stream()
                .filter(member -> !NodeCertificate.find(records, member.id())
                        .map(done::test)
                        .orElse(false))
                .map(Member::name)
                .toList();
    }

    private void stepAndLog() {
        try {
            advance();
        } catch (IOException e) { // an election, or this node's stop
            LOG.warn("a CA rotation step failed and will be retried: {}", e.getMessage());
        } catch (RuntimeException e) {
            LOG.warn("a CA rotation step failed and will be retried", e);
        }
    }

    /** Performs the next rotation step if one is due and this member is the leader. */
    void advance() throws IOException {
        SystemRecord found = records.get(RECORD).orElse(null);
        if (found == null || !isLeader.getAsBoolean()) {
            return;
        }
        Rotation rotation = RecordJson.read(found, Rotation.class);
        if (!waitingFor(rotation).isEmpty()) {
            keys.share(unrevokedMembers());
            return;
        }
        long now = clock.instant().getEpochSecond();
        if (rotation.phase() == Phase.BELIEVE && !rotation.trusted() && rotation.dropAfter() > rotation.startedAt()) {
            Rotation trusted = rotation.trustedAt(now);
            commitStep(
                    new SystemTxn(
                            List.of(new Condition(found.name(), found.version())),
                            List.of(new Change(RECORD, RecordJson.write(trusted)))),
                    "CA rotation: all members trust the new CA " + rotation.to()
                            + "; clients need new certificate files by " + Instant.ofEpochSecond(trusted.dropAfter()));
        } else if (now < rotation.dropAfter()) {
            LOG.debug("CA rotation: the old CA stays trusted until {}", Instant.ofEpochSecond(rotation.dropAfter()));
        } else if (rotation.phase() == Phase.BELIEVE) {
            commitStep(
                    step(found, rotation.in(Phase.REISSUE), false),
                    "CA rotation: the new CA " + rotation.to() + " now issues all certificates");
        } else {
            commitStep(
                    step(found, rotation, true),
                    "CA rotation finished: CA " + rotation.from() + " is no longer trusted");
        }
    }

    private void commitStep(SystemTxn txn, String what) throws IOException {
        if (DatastoreWaits.awaitOrThrowIo(records.commit(txn), "advancing the CA rotation")) {
            LOG.info(what);
        }
    }

    /**
     * Builds the transaction that makes the CA {@code next.to} the signing CA. The CA {@code next.from} is deleted if
     * {@code last} is set, and otherwise stays trusted.
     */
    private SystemTxn step(SystemRecord found, Rotation next, boolean last) {
        String from = CaRecords.recordName(SpkiPin.parse(next.from()));
        String to = CaRecords.recordName(SpkiPin.parse(next.to()));
        List<Condition> conditions =
                List.of(new Condition(found.name(), found.version()), unchanged(from), unchanged(to));
        List<Change> changes = new ArrayList<>();
        changes.add(new Change(RECORD, last ? null : RecordJson.write(next)));
        changes.add(
                new Change(from, last ? null : RecordJson.write(caRecord(from).in(State.BELIEVED))));
        CaRecord signs = caRecord(to).in(State.SIGNS);
        // after the last step every member has stored the key-encryption key, so delete the copies encrypted for each
        // member
        changes.add(new Change(to, RecordJson.write(last ? signs.with(null) : signs)));
        return new SystemTxn(conditions, changes);
    }

    private Condition unchanged(String name) {
        return new Condition(name, records.get(name).map(SystemRecord::version).orElse(0L));
    }

    private CaRecord caRecord(String name) {
        return records.get(name)
                .map(found -> RecordJson.read(found, CaRecord.class))
                .orElseThrow(() -> new IllegalStateException(
                        "the system record " + name + " is missing from the" + " cluster metadata"));
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
