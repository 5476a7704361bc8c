package io.quorlite.agent.pki;

import io.quorlite.agent.pki.AuthorityRecords.Issue;
import io.quorlite.datastore.SystemRecords;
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
import org.slf4j.LoggerFactory;

/**
 * Renews a node's certificates on a background thread, at startup and periodically. A certificate is replaced late in
 * its lifetime or after the signing CA has changed. Also updates the trusted CAs from the system records. A node signs
 * its own certificates, since it can decrypt the CA's key, and uses a new certificate only after its record is
 * committed.
 */
final class Renewal implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Renewal.class);

    private static final long RETRY_MILLIS_MIN = 250;
    private static final long RETRY_MILLIS_MAX = 60_000;

    /** The maximum retry backoff while the node's certificate is expired and clients cannot connect. */
    private static final long RETRY_MILLIS_MAX_OVER = 2_000;

    private static final long CLOSE_SECONDS_MAX = 10; // allows for a slow disk

    static final Duration AUTHORITY_WARNING = Duration.ofDays(60);

    private final PkiDirectory directory;
    private final ReloadingIdentity identity;
    private final SystemRecords records;
    private final AuthorityRecords authorities;
    private final SealingKeys keys;
    private final DenyList denyList;
    private final RenewalSettings settings;
    private final InstantSource clock;
    private final ScheduledExecutorService thread;
    /** Whether a check has been requested and has not started yet. One check covers all earlier record changes. */
    private final AtomicBoolean asked = new AtomicBoolean();

    /** Whether this member cannot yet decrypt some CA's key, because the leader has not created a key share for it. */
    private volatile boolean lacksKey;

    /** The next CA during the grace period of a rotation, if this member can decrypt its key. It issues client and admin certificates. */
    private volatile Optional<ClusterAuthority> clientIssuer = Optional.empty();

    private long retryMillis = RETRY_MILLIS_MIN; // confined to the renewal thread
    private @Nullable LocalDate authorityTold; // confined to the renewal thread
    private String failureTold = ""; // confined to the renewal thread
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
        this.authorities = new AuthorityRecords(records);
        this.keys = new SealingKeys(directory, records);
        this.denyList = denyList;
        this.settings = settings;
        this.clock = clock;
        this.thread = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread named = new Thread(task, "certificates");
            named.setDaemon(true);
            return named;
        });
    }

    void start() {
        identity.shown().map(Credentials::certificate).filter(this::isOver).ifPresent(certificate -> {
            LOG.warn(
                    "this node's certificate expired at {}. It is renewed as soon as the cluster has a"
                            + " leader. Until then clients cannot connect; other members still accept the certificate,"
                            + " unless their version strictly enforces expiry",
                    certificate.getNotAfter().toInstant());
        });
        lookNow();
        records.listen(this::authoritiesMayHaveChanged);
    }

    /** Requests a check if the CA records no longer match this node's state. Runs on the apply thread. */
    private void authoritiesMayHaveChanged() {
        boolean same = believedHere().equals(Set.copyOf(authorities.believed()))
                && identity.shown().map(this::isOfSigningAuthority).orElse(true)
                && clientIssuer.map(ClusterAuthority::pin).equals(AuthorityRotation.issuerDuringGrace(records))
                && !lacksKey;
        if (!same && asked.compareAndSet(false, true)) {
            lookNow();
        }
    }

    private void lookNow() {
        try {
            thread.execute(this::lookRegularly);
        } catch (RejectedExecutionException e) {
            LOG.debug("closed", e);
        }
    }

    private Set<X509Certificate> believedHere() {
        return Set.copyOf(identity.believed());
    }

    /** Schedules the next check, replacing any that is already scheduled. Call on the renewal thread. */
    private void lookAfter(long millis) {
        if (next != null) {
            next.cancel(false);
        }
        try {
            next = thread.schedule(this::lookRegularly, millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("closed", e);
        }
    }

    /**
     * Runs a check and schedules the next one. A failed check is retried soon with backoff, because a joining node's
     * first check may run before it can reach the cluster.
     */
    private void lookRegularly() {
        asked.set(false);
        long intervalMillis = settings.interval().toMillis();
        if (lookAndLog()) {
            retryMillis = RETRY_MILLIS_MIN;
            lookAfter(intervalMillis);
        } else {
            boolean over = identity.shown()
                    .map(Credentials::certificate)
                    .filter(this::isOver)
                    .isPresent();
            lookAfter(Math.min(intervalMillis, retryMillis));
            retryMillis = Math.min(over ? RETRY_MILLIS_MAX_OVER : RETRY_MILLIS_MAX, 2 * retryMillis);
        }
    }

    private boolean isOver(X509Certificate certificate) {
        return clock.instant().isAfter(certificate.getNotAfter().toInstant());
    }

    private boolean lookAndLog() {
        try {
            look();
            failureTold = "";
            return true;
        } catch (IOException e) {
            String failure = String.valueOf(e.getMessage());
            if (!failure.equals(failureTold)) { // log each error once, so that a long outage produces one line
                failureTold = failure;
                LOG.info("the certificate renewal check failed and will be retried: {}", failure);
            }
        } catch (CertificateException | RuntimeException e) {
            LOG.warn("the certificate renewal check failed", e);
        }
        return false;
    }

    /**
     * Updates the trusted CAs, renews due certificates, publishes this node's certificate and prunes expired records.
     */
    synchronized void look() throws IOException, CertificateException {
        // The local records may be stale, for example at startup, and a dropped CA must not become trusted again.
        Waits.get(records.sync(), "reading the cluster metadata");
        believe(authorities.believed());
        warnOfAuthority();
        Set<String> opened = keepKeys(); // before renewal: the key share is encrypted for the current certificate's key
        IOException failure = renew(this::isDue);
        tell(opened);
        List<SystemTxn.Change> forgotten = new Revocations(records, clock).forgotten();
        if (!forgotten.isEmpty()) {
            Waits.get(
                    records.commit(new SystemTxn(List.of(), forgotten)),
                    "deleting the records of expired certificates");
        }
        if (failure != null) {
            throw failure;
        }
    }

    synchronized void renewAll() throws IOException, CertificateException {
        Waits.get(records.sync(), "reading the cluster metadata");
        Set<String> opened = keepKeys();
        IOException failure = renew(credentials -> true);
        tell(opened);
        if (failure != null) {
            throw failure;
        }
    }

    private Set<String> keepKeys() throws IOException, CertificateException {
        Set<String> opened = keys.keep();
        lacksKey = opened.size() < authorities.believed().size();
        SpkiPin next = AuthorityRotation.issuerDuringGrace(records).orElse(null);
        clientIssuer = next == null ? Optional.empty() : authorities.open(next, directory.keyEncryptionKeys());
        return opened;
    }

    /**
     * Renews each role's certificate if it is due. A failure for one role does not affect the others. Returns the first
     * failure, or null if there was none.
     */
    private @Nullable IOException renew(Predicate<Credentials> due) {
        IOException failure = null;
        for (CertificateRole role : CertificateRole.values()) {
            try {
                renew(role, due);
            } catch (IOException | CertificateException e) {
                if (failure == null) {
                    failure = new IOException("cannot renew the " + role.word() + " certificate: " + e.getMessage(), e);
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
            issueAnew(role);
            return;
        }
        if (credentials.isEmpty()) {
            if (role != CertificateRole.NODE) {
                issueAnew(role);
            }
        } else if (due.test(credentials.get())) {
            issue(LeafIdentity.of(credentials.get().certificate())
                    .orElseThrow(() -> new CertificateException(role.word() + ".crt was not issued by this cluster")));
        }
    }

    /**
     * Publishes this node's certificate and trusted CAs in the system records. CA rotation waits for this record, and
     * {@code certs status} displays it.
     */
    private void tell(Set<String> opened) throws IOException {
        Credentials shown = identity.shown().orElse(null);
        LeafIdentity self = self().orElse(null);
        if (shown == null || self == null) {
            return;
        }
        NodeCertificate now = NodeCertificate.of(self, identity, shown).opening(opened);
        if (!NodeCertificate.find(records, self.memberId()).equals(Optional.of(now))) {
            Waits.get(
                    records.commit(new SystemTxn(List.of(), List.of(now.told()))),
                    "publishing this node's certificate to the cluster");
        }
    }

    private void believe(List<X509Certificate> named) throws IOException {
        if (named.isEmpty() || believedHere().equals(Set.copyOf(named))) {
            return;
        }
        directory.storeAuthorities(named);
        identity.believe(named);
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
                        .plus(ReloadingTrust.NOT_YET)
                        .isBefore(certificate.getNotBefore().toInstant())
                && !isClockBehind();
        return late
                || early
                || !isOfSigningAuthority(credentials)
                || !LeafCertificates.isFor(certificate, settings.hosts());
    }

    /**
     * Returns whether the local clock is earlier than the CA's start of validity, as on a host without a hardware clock
     * that has not synchronized yet. A certificate issued now would appear expired to all other hosts.
     */
    private boolean isClockBehind() {
        return signing()
                .map(authority -> authority.getNotBefore().toInstant())
                .filter(clock.instant().plus(ReloadingTrust.NOT_YET)::isBefore)
                .isPresent();
    }

    /**
     * Returns whether a new certificate would expire later than this one, which is not the case if this one expires
     * with its CA.
     */
    private boolean canLiveLonger(X509Certificate certificate) {
        return signing()
                .map(X509Certificate::getNotAfter)
                .map(certificate.getNotAfter()::before)
                .orElse(true);
    }

    private Optional<X509Certificate> signing() {
        return authorities.believed().stream().findFirst();
    }

    /** Logs a daily warning in the last 60 days before the CA expires, because its expiry disconnects all clients. */
    private void warnOfAuthority() {
        Instant end =
                signing().map(authority -> authority.getNotAfter().toInstant()).orElse(Instant.MAX);
        LocalDate today = LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC);
        if (end.minus(AUTHORITY_WARNING).isBefore(clock.instant()) && !today.equals(authorityTold)) {
            authorityTold = today;
            LOG.warn(
                    "the cluster's CA {} at {}, and no certificate is valid after that time; rotate the CA:"
                            + " node-agent certs rotate-ca",
                    end.isBefore(clock.instant()) ? "expired" : "expires",
                    end);
        }
    }

    private boolean isOfSigningAuthority(Credentials credentials) {
        List<X509Certificate> chain = credentials.chain();
        CertificateRole role = LeafIdentity.of(credentials.certificate())
                .map(LeafIdentity::role)
                .orElse(CertificateRole.NODE);
        return issuerDuringGrace(role)
                .map(ClusterAuthority::pin)
                .or(authorities::signingPin)
                .map(SpkiPin.of(chain.get(chain.size() - 1))::equals)
                .orElse(true);
    }

    /** Node certificates stay with the old CA during the grace period, because clients with the old files trust no other. */
    private Optional<ClusterAuthority> issuerDuringGrace(CertificateRole role) {
        return role == CertificateRole.NODE ? Optional.empty() : clientIssuer;
    }

    /** Returns this node's identity, or empty if it has no certificate yet. */
    private Optional<LeafIdentity> self() {
        return identity.shown().flatMap(shown -> LeafIdentity.of(shown.certificate()));
    }

    /**
     * Issues a certificate to replace a missing or unreadable one. A joining node receives only its node certificate,
     * so its client and admin certificates are also created here.
     */
    private void issueAnew(CertificateRole role) throws IOException, CertificateException {
        LeafIdentity self = self().orElse(null);
        if (self == null || denyList.denies(self.memberId())) {
            return;
        }
        issue(
                switch (role) {
                    case NODE -> self;
                    case CLIENT -> LeafIdentity.client(self.clusterId(), NodeSecurity.CLIENT);
                    case ADMIN -> LeafIdentity.admin(self.clusterId(), NodeSecurity.ADMIN);
                });
    }

    private void issue(LeafIdentity holder) throws IOException, CertificateException {
        Optional<ClusterAuthority> next = issuerDuringGrace(holder.role());
        ClusterAuthority issuer = next.isPresent() ? next.get() : authorities.signing(keys.signing());
        long keptBy = self().map(LeafIdentity::memberId).orElse(holder.memberId());
        KeyPair keys = LeafCertificates.newKeys();
        Issue issue = AuthorityRecords.issue(issuer, keys.getPublic(), holder, keptBy, settings, clock.instant());
        // write the key first, or each retry on a full disk would leave a record
        directory.prepare(holder.role(), keys.getPrivate());
        Waits.get(records.commit(new SystemTxn(List.of(), List.of(issue.remembered()))), "recording a new certificate");
        Credentials renewed = new Credentials(keys.getPrivate(), issue.chain());
        directory.store(holder.role(), renewed);
        if (holder.role() == CertificateRole.NODE) {
            identity.show(renewed);
        }
        LOG.info(
                "issued a new {} certificate for {}, valid until {}",
                holder.role().word(),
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
