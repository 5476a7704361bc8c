package io.quorlite.node.internal.cluster.pki;

import io.quorlite.common.internal.Step;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.cluster.pki.CaRecords.Issue;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.system.SystemTxn;
import java.io.IOException;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Renews a node's certificates on a background thread, which checks them at startup and periodically. A certificate is
 * replaced late in its lifetime or after the signing CA has changed. The thread also updates the node's trusted CAs
 * from the cluster metadata. A node signs its own certificates, since it can decrypt the CA's key, and uses a new
 * certificate only after it has been recorded in the cluster metadata.
 */
final class Renewal implements AutoCloseable {
    private static final Logger LOG = Loggers.getLogger(Renewal.class);

    private static final long RETRY_MILLIS_MIN = 250;
    private static final long RETRY_MILLIS_MAX = 60_000;

    /** The maximum retry backoff while the node's certificate is expired and clients cannot connect. */
    private static final long RETRY_MILLIS_MAX_IF_EXPIRED = 2_000;

    private static final long CLOSE_SECONDS_MAX = 10; // allows for a slow disk

    static final Duration CA_EXPIRY_WARNING = Duration.ofDays(60);

    private final PkiDirectory directory;
    private final ReloadingIdentity identity;
    private final SystemRecords records;
    private final CaRecords caRecords;
    private final KeyEncryptionKeys keys;
    private final DenyList denyList;
    private volatile RenewalSettings settings;
    private final InstantSource clock;
    private final ScheduledExecutorService thread;
    /**
     * Whether a renewal check has been requested and has not started yet. Further requests are dropped meanwhile,
     * because that check will see all changes to the cluster metadata until then.
     */
    private final AtomicBoolean checkRequested = new AtomicBoolean();

    /**
     * Whether this member cannot yet decrypt the private key of one of the trusted CAs, because the leader has not yet
     * encrypted that CA's key-encryption key for this member (see {@link KeyShare}).
     */
    private volatile boolean lacksKey;

    /**
     * The new CA during the grace period of a CA rotation, in which it issues client and admin certificates but not yet
     * node certificates. Empty at other times, and if this member cannot decrypt that CA's private key.
     */
    private volatile Optional<ClusterCa> clientIssuer = Optional.empty();

    private long retryMillis = RETRY_MILLIS_MIN; // confined to the renewal thread
    private @Nullable LocalDate lastCaWarning; // confined to the renewal thread
    private String lastLoggedFailure = ""; // confined to the renewal thread
    private @Nullable Future<?> next; // confined to the renewal thread

    Renewal(
            PkiDirectory directory,
            ReloadingIdentity identity,
            SystemRecords records,
            DenyList denyList,
            RenewalSettings settings,
            InstantSource clock) {
        this.directory = directory;
        this.identity = identity;
        this.records = records;
        this.caRecords = new CaRecords(records);
        this.keys = new KeyEncryptionKeys(directory, records);
        this.denyList = denyList;
        this.settings = settings;
        this.clock = clock;
        this.thread = Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("certificates"));
    }

    void start() {
        identity.credentials()
                .map(Credentials::certificate)
                .filter(this::isExpired)
                .ifPresent(certificate -> {
                    LOG.warn(
                            "this node's certificate expired at {}. It is renewed as soon as the cluster has a"
                                    + " leader. Until then clients cannot connect; other members still accept the certificate,"
                                    + " unless their version strictly enforces expiry",
                            certificate.getNotAfter().toInstant());
                });
        checkNow();
        records.listen(this::onRecordsChanged);
    }

    /**
     * Requests a renewal check if the trusted or signing CAs in the cluster metadata differ from those that this node
     * uses, or if this node still lacks a CA's key. Runs on the apply thread.
     */
    private void onRecordsChanged() {
        boolean same = locallyTrustedCas().equals(Set.copyOf(caRecords.trusted()))
                && identity.credentials().map(this::isIssuedBySigningCa).orElse(true)
                && clientIssuer.map(ClusterCa::pin).equals(CaRotation.issuerDuringGrace(records))
                && !lacksKey;
        if (!same && checkRequested.compareAndSet(false, true)) {
            checkNow();
        }
    }

    /** Changes the hosts of the node's certificate, and requests a check, which reissues the certificate. */
    void setHosts(List<String> hosts) {
        RenewalSettings before = settings;
        settings = new RenewalSettings(hosts, before.lifetime(), before.renewAt());
        checkNow();
    }

    private void checkNow() {
        try {
            thread.execute(this::checkAndReschedule);
        } catch (RejectedExecutionException e) {
            LOG.debug("closed", e);
        }
    }

    private Set<X509Certificate> locallyTrustedCas() {
        return Set.copyOf(identity.trustedCas());
    }

    /** Schedules the next renewal check, replacing any that is already scheduled. Call on the renewal thread. */
    private void scheduleCheck(long millis) {
        if (next != null) {
            next.cancel(false);
        }
        try {
            next = thread.schedule(this::checkAndReschedule, millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("closed", e);
        }
    }

    /**
     * Runs a renewal check and schedules the next one. A failed check is retried soon with backoff, because a joining
     * node's first check may run before it can reach the cluster.
     */
    private void checkAndReschedule() {
        checkRequested.set(false);
        long intervalMillis = settings.interval().toMillis();
        if (checkAndLog()) {
            retryMillis = RETRY_MILLIS_MIN;
            scheduleCheck(intervalMillis);
        } else {
            boolean expired = identity.credentials()
                    .map(Credentials::certificate)
                    .filter(this::isExpired)
                    .isPresent();
            scheduleCheck(Math.min(intervalMillis, retryMillis));
            retryMillis = Math.min(expired ? RETRY_MILLIS_MAX_IF_EXPIRED : RETRY_MILLIS_MAX, 2 * retryMillis);
        }
    }

    private boolean isExpired(X509Certificate certificate) {
        return clock.instant().isAfter(certificate.getNotAfter().toInstant());
    }

    private boolean checkAndLog() {
        try {
            check();
            lastLoggedFailure = "";
            return true;
        } catch (IOException e) {
            String failure = String.valueOf(e.getMessage());
            if (!failure.equals(lastLoggedFailure)) { // log each error once, so that a long outage produces one line
                lastLoggedFailure = failure;
                LOG.info("the certificate renewal check failed and will be retried: {}", failure);
            }
        } catch (CertificateException | RuntimeException e) {
            LOG.warn("the certificate renewal check failed", e);
        }
        return false;
    }

    /**
     * Runs one renewal check: updates the trusted CAs, renews the certificates that are due, publishes this node's
     * certificate in the cluster metadata, and deletes the records of long-expired certificates.
     */
    synchronized void check() throws IOException, CertificateException {
        // Catch up with the cluster first: stale local metadata, for example at startup, could make this node trust a
        // dropped CA again.
        DatastoreWaits.awaitOrThrowIo(records.sync(), "reading the cluster metadata");
        updateTrustedCas(caRecords.trusted());
        warnOfCaExpiry();
        Set<String> decryptableCas =
                // store the key-encryption keys before renewal, because they were encrypted for the current
                // certificate's key
                storeKeys();
        IOException failure = renew(this::isDue);
        publish(decryptableCas);
        List<SystemTxn.Change> deletions = new Revocations(records, clock).expiredDeletions();
        if (!deletions.isEmpty()) {
            DatastoreWaits.awaitOrThrowIo(
                    records.commit(new SystemTxn(List.of(), deletions)),
                    "deleting the records of expired certificates");
        }
        if (failure != null) {
            throw failure;
        }
    }

    synchronized void renewAll() throws IOException, CertificateException {
        DatastoreWaits.awaitOrThrowIo(records.sync(), "reading the cluster metadata");
        Set<String> decryptableCas = storeKeys();
        IOException failure = renew(credentials -> true);
        publish(decryptableCas);
        if (failure != null) {
            throw failure;
        }
    }

    private Set<String> storeKeys() throws IOException, CertificateException {
        Set<String> decryptableCas = keys.storeKeys();
        lacksKey = decryptableCas.size() < caRecords.trusted().size();
        SpkiPin next = CaRotation.issuerDuringGrace(records).orElse(null);
        clientIssuer = next == null ? Optional.empty() : caRecords.decryptCa(next, directory.keyEncryptionKeys());
        return decryptableCas;
    }

    /**
     * Renews those of the node, client and admin certificates for which {@code due} is true. A failure for one
     * certificate does not affect the others. Returns the first failure, or null if there was none.
     */
    private @Nullable IOException renew(Predicate<Credentials> due) {
        IOException failure = null;
        for (CertificateRole role : CertificateRole.ON_NODE) {
            try {
                renew(role, due);
            } catch (IOException | CertificateException e) {
                if (failure == null) {
                    failure =
                            new IOException("cannot renew the " + role.label() + " certificate: " + e.getMessage(), e);
                } else {
                    failure.addSuppressed(e);
                }
            }
        }
        return failure;
    }

    private void renew(CertificateRole role, Predicate<Credentials> due) throws IOException, CertificateException {
        Optional<Credentials> credentials;
        try {
            credentials = directory.credentials(role);
        } catch (IOException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e; // the node is stopping; the files are not at fault
            }
            LOG.warn("issuing a new key and certificate because the existing files are unusable: {}", e.getMessage());
            issueMissing(role);
            return;
        }
        if (credentials.isEmpty()) {
            if (role != CertificateRole.NODE) {
                issueMissing(role);
            }
        } else if (due.test(credentials.get())) {
            issue(LeafIdentity.of(credentials.get().certificate())
                    .orElseThrow(() -> new CertificateException(role.label() + ".crt was not issued by this cluster")));
        }
    }

    /**
     * Publishes a description of this node's certificate and trusted CAs in the cluster metadata. A CA rotation waits
     * for every member's description, and {@code node-agent certs status} displays it.
     */
    private void publish(Set<String> decryptableCas) throws IOException {
        Credentials presented = identity.credentials().orElse(null);
        LeafIdentity self = self().orElse(null);
        if (presented == null || self == null) {
            return;
        }
        NodeCertificate now = NodeCertificate.of(self, identity, presented).limitedToCas(decryptableCas);
        if (!NodeCertificate.find(records, self.memberId()).equals(Optional.of(now))) {
            DatastoreWaits.awaitOrThrowIo(
                    records.commit(new SystemTxn(List.of(), List.of(now.recordChange()))),
                    "publishing this node's certificate to the cluster");
        }
    }

    private void updateTrustedCas(List<X509Certificate> named) throws IOException {
        if (named.isEmpty() || locallyTrustedCas().equals(Set.copyOf(named))) {
            return;
        }
        directory.storeTrustedCas(named);
        identity.setTrustedCas(named);
        LOG.info(
                "this node now trusts these CAs: {}",
                named.stream().map(SpkiPin::of).toList());
    }

    private boolean isDue(Credentials credentials) {
        X509Certificate certificate = credentials.certificate();
        boolean denied = LeafIdentity.of(certificate)
                .map(holder -> denyList.denies(certificate, holder))
                .orElseGet(() -> denyList.denies(certificate));
        if (denied) {
            return false; // a revoked holder must not issue itself a new certificate
        }
        boolean late = !clock.instant().isBefore(settings.renewalOf(certificate)) && canLiveLonger(certificate);
        // A certificate issued while this clock was ahead is not valid yet, so clients reject it just like an expired
        // one.
        boolean early = clock.instant()
                        .plus(ReloadingTrust.CLOCK_SKEW_TOLERANCE)
                        .isBefore(certificate.getNotBefore().toInstant())
                && !isClockBehind();
        boolean corruptIssuer =
                !caRecords.trusted().isEmpty() && Collections.disjoint(credentials.chain(), caRecords.trusted());
        return late
                || early
                || corruptIssuer
                || !isIssuedBySigningCa(credentials)
                || !LeafCertificates.hasHosts(certificate, settings.hosts());
    }

    /**
     * Returns whether the local clock is earlier than the CA's start of validity, as on a host without a hardware clock
     * that has not synchronized yet. A certificate issued now would appear expired to all other hosts.
     */
    private boolean isClockBehind() {
        return signing()
                .map(ca -> ca.getNotBefore().toInstant())
                .filter(clock.instant().plus(ReloadingTrust.CLOCK_SKEW_TOLERANCE)::isBefore)
                .isPresent();
    }

    /**
     * Returns whether renewing {@code certificate} would give a later expiry time. It would not if the certificate
     * already expires together with its CA.
     */
    private boolean canLiveLonger(X509Certificate certificate) {
        return signing()
                .map(X509Certificate::getNotAfter)
                .map(certificate.getNotAfter()::before)
                .orElse(true);
    }

    private Optional<X509Certificate> signing() {
        return caRecords.trusted().stream().findFirst();
    }

    /** Logs a daily warning in the last 60 days before the CA expires, because its expiry disconnects all clients. */
    private void warnOfCaExpiry() {
        Instant end = signing().map(ca -> ca.getNotAfter().toInstant()).orElse(Instant.MAX);
        LocalDate today = LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC);
        if (end.minus(CA_EXPIRY_WARNING).isBefore(clock.instant()) && !today.equals(lastCaWarning)) {
            lastCaWarning = today;
            LOG.warn(
                    "the cluster's CA {} at {}, and no certificate is valid after that time; unless this node's clock is wrong, rotate the CA:"
                            + " " + Step.of("certs rotate-ca"),
                    end.isBefore(clock.instant()) ? "expired" : "expires",
                    end);
        }
    }

    private boolean isIssuedBySigningCa(Credentials credentials) {
        List<X509Certificate> chain = credentials.chain();
        CertificateRole role = LeafIdentity.of(credentials.certificate())
                .map(LeafIdentity::role)
                .orElse(CertificateRole.NODE);
        return issuerDuringGrace(role)
                .map(ClusterCa::pin)
                .or(caRecords::signingPin)
                .map(SpkiPin.of(chain.get(chain.size() - 1))::equals)
                .orElse(true);
    }

    /**
     * Returns the new CA if it should issue certificates for {@code role} during a CA rotation's grace period;
     * otherwise empty. Node certificates stay with the old CA during that period, because clients that still have the
     * old CA file trust no other.
     */
    private Optional<ClusterCa> issuerDuringGrace(CertificateRole role) {
        return role == CertificateRole.NODE ? Optional.empty() : clientIssuer;
    }

    /** Returns this node's identity, or empty if it has no certificate yet. */
    private Optional<LeafIdentity> self() {
        return identity.credentials().flatMap(presented -> LeafIdentity.of(presented.certificate()));
    }

    /**
     * Issues a certificate to replace a missing or unreadable one. A joining node receives only its node certificate,
     * so its client and admin certificates are also created here.
     */
    private void issueMissing(CertificateRole role) throws IOException, CertificateException {
        LeafIdentity self = self().orElse(null);
        if (self == null || denyList.denies(self.memberId())) {
            return;
        }
        issue(
                switch (role) {
                    case NODE -> self;
                    case CLIENT -> LeafIdentity.client(self.clusterId(), NodeSecurity.CLIENT);
                    case ADMIN -> LeafIdentity.admin(self.clusterId(), NodeSecurity.ADMIN);
                    case METRICS -> throw new IllegalArgumentException("a node stores no metrics-only certificate");
                });
    }

    private void issue(LeafIdentity holder) throws IOException, CertificateException {
        Optional<ClusterCa> next = issuerDuringGrace(holder.role());
        ClusterCa issuer = next.isPresent() ? next.get() : caRecords.signing(keys.signing());
        long keptBy = self().map(LeafIdentity::memberId).orElse(holder.memberId());
        KeyPair keys = LeafCertificates.newKeys();
        Issue issue = CaRecords.issue(issuer, keys.getPublic(), holder, keptBy, settings, clock.instant());
        // write the key before recording the certificate; otherwise each retry on a full disk would add an unused
        // certificate to the cluster metadata
        directory.prepare(holder.role(), keys.getPrivate());
        DatastoreWaits.awaitOrThrowIo(
                records.commit(new SystemTxn(List.of(), List.of(issue.remembered()))), "recording a new certificate");
        Credentials renewed = new Credentials(keys.getPrivate(), issue.chain());
        directory.store(holder.role(), renewed);
        if (holder.role() == CertificateRole.NODE) {
            identity.setCredentials(renewed);
        }
        LOG.info(
                "issued a new {} certificate for {}, valid until {}",
                holder.role().label(),
                holder.name(),
                renewed.certificate().getNotAfter().toInstant());
    }

    /** Stops the renewal thread and waits up to ten seconds for it to finish writing files. */
    @Override
    public void close() {
        thread.shutdownNow();
        try {
            if (!thread.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
                LOG.warn("the certificate renewal thread did not stop in time");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
