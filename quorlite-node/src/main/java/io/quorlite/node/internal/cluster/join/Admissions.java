package io.quorlite.node.internal.cluster.join;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Pem;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.datastore.internal.MembershipControl;
import io.quorlite.datastore.internal.Role;
import io.quorlite.datastore.internal.VersionView;
import io.quorlite.internal.membership.ExpectedMembers;
import io.quorlite.internal.membership.roles.MemberAttributes;
import io.quorlite.internal.support.Loggers;
import io.quorlite.members.ExpectedMember;
import io.quorlite.members.Release;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.cluster.join.JoinGrant.Peer;
import io.quorlite.node.internal.cluster.pki.CaRecords;
import io.quorlite.node.internal.cluster.pki.CaRecords.Issue;
import io.quorlite.node.internal.cluster.pki.KeyEncryptionKey;
import io.quorlite.node.internal.cluster.pki.KeyEncryptionKeys;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.cluster.pki.RenewalSettings;
import io.quorlite.node.internal.cluster.pki.Revocations;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import io.quorlite.system.SystemTxn.Change;
import io.quorlite.system.SystemTxn.Condition;
import java.io.IOException;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Processes join requests on the leader. All {@link Preconditions} are checked before anything changes. One transaction
 * then consumes a use of the join token and records the node's certificate, join deadline and requested role. A node
 * that retries with the same token and public key, after a lost response or a leader change, gets the same member ID.
 *
 * <p>{@link JoinReconciler} adds the node to the Raft group once the node is running, and rolls back joins that do not
 * complete. Thread-safe; {@link #admit} blocks.
 */
public final class Admissions {
    /**
     * How long after using its join token a node may repeat its join request and get the same member ID, even though it
     * has become a member meanwhile.
     */
    static final Duration RETRY_WINDOW = Duration.ofMinutes(10);

    /**
     * The name of an entry in the cluster metadata that serializes joins. Every accepted join request updates the entry
     * with compare-and-set. If two nodes join concurrently, one update therefore conflicts; that request is checked
     * again, and then sees the other node's name and address.
     */
    private static final String CONFLICT_RECORD = "joining-turn";

    /**
     * The time that is added to a joining node's own timeout to get the deadline at which its join is rolled back. It
     * allows for a response in flight.
     */
    private static final long GRACE_MILLIS = 15_000;

    private static final int ATTEMPTS_MAX = 5;
    private static final Logger LOG = Loggers.getLogger(Admissions.class);

    private final SystemRecords records;
    private final MembershipControl members;
    private final ClusterState state;
    private final JoinTokens tokens;
    private final CaRecords caRecords;
    private final KeyEncryptionKeys keys;
    private final VersionView version;
    private final Settings settings;
    private final InstantSource clock;
    private final Preconditions preconditions;
    private final JoinRateLimiter rateLimiter = new JoinRateLimiter();
    private final SecureRandom random = new SecureRandom();

    /**
     * The cluster's parameters for accepting join requests.
     *
     * @param version the binary version of this node
     * @param lifetime the validity period of the certificates issued to joining nodes
     */
    public record Settings(long clusterId, String version, Duration lifetime) {}

    public Admissions(
            SystemRecords records,
            MembershipControl members,
            ClusterState state,
            KeyEncryptionKeys keys,
            VersionView version,
            Settings settings,
            InstantSource clock) {
        this.records = records;
        this.members = members;
        this.state = state;
        this.tokens = new JoinTokens(records, settings.clusterId(), clock);
        this.caRecords = new CaRecords(records);
        this.keys = keys;
        this.version = version;
        this.settings = settings;
        this.clock = clock;
        this.preconditions = new Preconditions(records, members, state, settings.version(), version, clock);
    }

    public JoinTokens tokens() {
        return tokens;
    }

    /**
     * Grants membership to a joining node. A rejected request does not consume the token.
     *
     * @param from the client's address without a port; for a request forwarded by another member, the joining node's
     *     address
     * @throws AgentException if the request is rejected, or its outcome is unknown
     */
    public JoinGrant admit(JoinRequest request, String from) {
        long nowNanos = System.nanoTime();
        if (rateLimiter.isExceeded(from, nowNanos)) {
            throw new AgentException(
                    ErrorKind.TOKEN,
                    "TOO_MANY_TRIES",
                    "Too many invalid join tokens from " + from + ". Wait a second, then retry.",
                    "");
        }
        CheckedRequest checked = CheckedRequest.of(request);
        DatastoreWaits.awaitRepeatable(records.sync());
        requireLeading();
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            JoinGrant grant = attempt(checked, from, nowNanos);
            if (grant != null) {
                return grant;
            }
        }
        throw new AgentException(
                ErrorKind.TIMEOUT,
                "BUSY",
                "Too many nodes are joining at the same time; nothing was changed.",
                "Retry the join.");
    }

    private void requireLeading() {
        if (state.leaderId() != state.memberId()) {
            throw new AgentException(
                    ErrorKind.NO_LEADER,
                    "NOT_LEADER",
                    "This node is not the leader, and only the leader can admit new nodes.",
                    "");
        }
    }

    /**
     * Checks a join request and tries once to commit it.
     *
     * @return the response for the joining node, or null if the commit conflicted with a concurrent change and all
     *     checks must be repeated
     */
    private @Nullable JoinGrant attempt(CheckedRequest request, String from, long nowNanos) {
        long conflictVersion =
                records.get(CONFLICT_RECORD).map(SystemRecord::version).orElse(0L);
        JoinTokens.Found token = tokens.verified(request.tokenId(), request.secret())
                .orElseThrow(() -> unknownToken(request, from, nowNanos));
        long earlier = preconditions.earlierMemberId(request, token.token()).orElse(0L);
        preconditions.require(request, token.token(), earlier);
        Optional<ExpectedMember> expected = earlier == 0 ? expected(request) : Optional.empty();
        long memberId =
                earlier != 0 ? earlier : expected.map(ExpectedMember::id).orElseGet(this::randomId);
        KeyEncryptionKey kek = keyEncryptionKey();
        Issue issue = issue(kek, request, memberId);
        List<Change> changes = new ArrayList<>();
        changes.add(new Change(CONFLICT_RECORD, Bytes.utf8(LeafIdentity.hex(memberId))));
        changes.add(issue.remembered());
        if (earlier == 0) {
            changes.add(token.to(token.token().with(use(request, memberId, from))));
            changes.add(
                    new Change(MemberAttributes.recordName(memberId), attributes(request, token.token(), expected)));
        }
        if (earlier == 0 || records.get(PendingJoin.recordName(memberId)).isPresent()) {
            changes.add(new Change(PendingJoin.recordName(memberId), RecordJson.write(joining(request, memberId))));
        }
        List<Condition> conditions =
                new ArrayList<>(List.of(new Condition(CONFLICT_RECORD, conflictVersion), token.unchanged()));
        if (isOlder(request.version())) {
            // Make this join conflict with a concurrent upgrade finalization, which might enable features that the
            // older joining node does not understand.
            conditions.add(version.unchanged());
            changes.add(VersionView.interrupted());
        }
        if (!DatastoreWaits.awaitRepeatable(records.commit(new SystemTxn(conditions, changes)))) {
            return null;
        }
        LOG.info(
                "{} ({}) joins as member {} with token {}",
                request.name(),
                request.peerAddress(),
                LeafIdentity.hex(memberId),
                request.tokenId());
        return grant(memberId, issue, kek);
    }

    private boolean isOlder(String theirs) {
        Optional<Release> joiningVersion = Release.of(theirs);
        Optional<Release> own = Release.of(settings.version());
        return joiningVersion.isPresent()
                && own.isPresent()
                && joiningVersion.get().compareTo(own.get()) < 0;
    }

    private AgentException unknownToken(CheckedRequest request, String from, long nowNanos) {
        rateLimiter.wrong(from, nowNanos);
        LOG.warn("rejected a join request from {}: invalid token with ID {}", from, request.tokenId());
        return new AgentException(
                ErrorKind.TOKEN,
                "TOKEN_UNKNOWN",
                "The join token " + request.tokenId() + " is unknown to this cluster, or its secret is wrong.",
                Advice.of("Create a new token: ", Step.on("a member", "add-node")));
    }

    /**
     * Returns the member that an operator pre-registered with {@code etcdctl member add} at the joining node's peer
     * address. Returns empty if there is none, or if that member's certificates have since been revoked.
     */
    private Optional<ExpectedMember> expected(CheckedRequest request) {
        Revocations revocations = new Revocations(records, clock);
        return ExpectedMembers.in(records)
                .at(request.peerAddress())
                .filter(each -> revocations.revokedSince(each.id()).isEmpty());
    }

    private long randomId() {
        return Math.max(1, random.nextLong() >>> 1); // positive, because some clients store IDs as signed numbers
    }

    private KeyEncryptionKey keyEncryptionKey() {
        try {
            return keys.signing();
        } catch (IOException | CertificateException e) {
            throw cannotSign(e);
        }
    }

    private static AgentException cannotSign(Exception e) {
        return new AgentException(
                ErrorKind.INTERNAL_ERROR, "CANNOT_SIGN", "This node cannot issue certificates: " + e.getMessage(), "");
    }

    private Issue issue(KeyEncryptionKey kek, CheckedRequest request, long memberId) {
        try {
            return caRecords.issue(
                    kek,
                    request.key(),
                    LeafIdentity.node(settings.clusterId(), memberId, request.name()),
                    memberId,
                    new RenewalSettings(request.hosts(), settings.lifetime(), RenewalSettings.RENEW_AT),
                    clock.instant());
        } catch (CertificateException e) {
            throw cannotSign(e);
        }
    }

    private TokenRecord.Use use(CheckedRequest request, long memberId, String from) {
        return new TokenRecord.Use(
                request.keyHash(),
                LeafIdentity.hex(memberId),
                request.name(),
                from,
                clock.instant().getEpochSecond());
    }

    private static Bytes attributes(CheckedRequest request, TokenRecord token, Optional<ExpectedMember> expected) {
        boolean learner = expected.map(ExpectedMember::learner).orElse(false);
        Role role = token.role() == null && learner ? Role.SPARE : token.role();
        return new MemberAttributes(
                        request.failureDomain(),
                        request.weight(),
                        Role.SPARE,
                        role,
                        true,
                        false,
                        false,
                        request.arbiter())
                .encode();
    }

    private PendingJoin joining(CheckedRequest request, long memberId) {
        return new PendingJoin(
                LeafIdentity.hex(memberId),
                request.name(),
                request.peerAddress().toString(),
                request.tokenId().toString(),
                request.keyHash(),
                clock.millis() + request.timeoutMillis() + GRACE_MILLIS);
    }

    private JoinGrant grant(long memberId, Issue issue, KeyEncryptionKey kek) {
        return new JoinGrant(
                LeafIdentity.hex(settings.clusterId()),
                LeafIdentity.hex(memberId),
                Pem.of(issue.chain()),
                Pem.of(caRecords.trusted()),
                kek.text(),
                settings.version(),
                members.all().stream()
                        .map(member -> new Peer(
                                LeafIdentity.hex(member.id()),
                                member.name(),
                                member.peerAddress().toString(),
                                !member.learner()))
                        .toList());
    }
}
