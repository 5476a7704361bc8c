package io.quorlite.node.internal.cluster.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.common.internal.Pem;
import io.quorlite.datastore.internal.Role;
import io.quorlite.internal.membership.roles.MemberAttributes;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.cluster.join.JoinFixture.JoiningNode;
import io.quorlite.node.internal.cluster.pki.CaRecords;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.cluster.pki.Revocations;
import io.quorlite.node.internal.cluster.pki.TestPki;
import io.quorlite.node.internal.cluster.token.JoinToken;
import io.quorlite.node.internal.cluster.token.TokenSecret;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import io.quorlite.testing.RealTime;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@RealTime
class AdmissionsTest {
    @TempDir
    Path folder;

    private JoinFixture cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = new JoinFixture(folder);
    }

    @Test
    void grantsJoiningNodeItsOwnCertificateAndAttributes() throws Exception {
        JoiningNode n2 = cluster.joiningNode("n2", "10.0.0.12:2380");

        JoinGrant grant = n2.join(cluster.token());

        long id = grant.invitation().memberId();
        X509Certificate certificate = Pem.certificates(grant.certificate()).get(0);
        assertThat(grant.invitation().clusterId()).isEqualTo(TestPki.CLUSTER);
        assertThat(certificate.getPublicKey()).isEqualTo(n2.keys.getPublic());
        assertThat(LeafIdentity.of(certificate)).contains(LeafIdentity.node(TestPki.CLUSTER, id, "n2"));
        assertThat(certificate.getSubjectAlternativeNames().toString())
                .contains("10.0.0.12", "n2.example", "localhost");
        assertThat(grant.members()).extracting(JoinGrant.Peer::name).containsExactly("n1");
        assertThat(attributes(id)).isEqualTo(new MemberAttributes("rack-b", 3, Role.SPARE, null, true, false, false));
        assertThat(grant.toString()).doesNotContain(grant.keyEncryptionKey());
    }

    @Test
    void admitsArbiterUnlessTokenIsForALearner() {
        JoiningNode n2 = cluster.joiningNode("n2", "10.0.0.12:2380");
        n2.arbiter = true;
        JoinToken standby =
                cluster.token(new JoinTokens.CreateRequest(JoinTokens.TTL, 1, Role.STANDBY, null, "", "n1"));

        refused(() -> n2.join(standby), ErrorKind.TOKEN, "is for a standby, but an arbiter is a voter");
        assertThat(attributes(n2.join(cluster.token()).invitation().memberId()).arbiter())
                .isTrue();
    }

    @Test
    void tokenSetsRequestedRoleOfJoiningNode() {
        JoinToken token = cluster.token(new JoinTokens.CreateRequest(
                Duration.ofMinutes(5), 1, Role.STANDBY, null, "for the second rack", "n1"));

        JoinGrant grant = cluster.joiningNode("n2", "10.0.0.12:2380").join(token);

        assertThat(token.role()).isEqualTo(Role.STANDBY);
        assertThat(attributes(grant.invitation().memberId()).wish()).isEqualTo(Role.STANDBY);
    }

    @Test
    void reusesMemberIdPreRegisteredWithEtcdTools() {
        Bytes expected = Bytes.utf8("000000000000002a 10.0.0.12:2380 learner\n000000000000002b 10.0.0.13:2380 voter");
        cluster.records.commit(SystemTxn.put("members/expected", expected)).join();

        JoinGrant learner = cluster.joiningNode("n2", "10.0.0.12:2380").join(cluster.token());
        JoinGrant voter = cluster.joiningNode("n3", "10.0.0.13:2380").join(cluster.token());

        assertThat(learner.invitation().memberId()).isEqualTo(42);
        assertThat(attributes(42).wish()).as("no vote before it is promoted").isEqualTo(Role.SPARE);
        assertThat(voter.invitation().memberId()).isEqualTo(43);
        assertThat(attributes(43).wish()).isNull();
    }

    @Test
    void revokedTokenGivesUpItsSlot() {
        List<JoinToken> tokens = Stream.generate(cluster::token).limit(256).toList();
        assertThatThrownBy(cluster::token).hasMessageContaining("limit of 256 join tokens");

        cluster.admissions.tokens().revoke(tokens.get(7).id());

        assertThat(cluster.joiningNode("n2", "10.0.0.12:2380").join(cluster.token()))
                .isNotNull();
        assertThat(cluster.admissions.tokens().get(tokens.get(0).id()).isUsable(cluster.now.instant()))
                .isTrue();
    }

    @Test
    void recordsDoNotContainTokenSecret() {
        JoinToken token = cluster.token();

        assertThat(cluster.records.list(""))
                .noneSatisfy(
                        found -> assertThat(text(found)).contains(token.secret().text()));
        assertThat(cluster.admissions.tokens().get(token.id()).isUsable(cluster.now.instant()))
                .isTrue();
    }

    @Test
    void rejectedJoinDoesNotConsumeToken() {
        JoiningNode n2 = cluster.joiningNode("n2", "10.0.0.12:2380");
        JoinToken token = cluster.token();

        refusedWith(n2, token, n -> n.version = "1.6.0", ErrorKind.VERSION_SKEW, "Version 1.6.0 cannot join");
        refusedWith(n2, token, n -> n.clockAheadMillis = 600_000, ErrorKind.PREFLIGHT, "10 min ahead of the cluster's");
        refusedWith(n2, token, n -> n.clockAheadMillis = -5_000, ErrorKind.PREFLIGHT, "5 s behind the cluster's");
        refusedWith(n2, token, n -> n.diskFreeBytes = 50 << 20, ErrorKind.NO_SPACE, "needs 164 MiB");
        refused(
                () -> cluster.joiningNode("n1", "10.0.0.12:2380").join(token),
                ErrorKind.CONFLICT,
                "The name n1 is taken by a member (10.0.0.11:2380)");
        refused(
                () -> cluster.joiningNode("n2", "10.0.0.11:2380").join(token),
                ErrorKind.CONFLICT,
                "The address 10.0.0.11:2380 is taken");

        assertThat(cluster.admissions.tokens().get(token.id()).uses()).isEmpty();
        assertThat(cluster.records.list(PendingJoin.RECORDS)).isEmpty();
        assertThat(new CaRecords(cluster.records).issued()).hasSize(3);
        assertThat(cluster.joiningNode("n2", "10.0.0.12:2380").join(token)).isNotNull();
    }

    @Test
    void admitsAdjacentMinorVersion() {
        JoiningNode n2 = cluster.joiningNode("n2", "10.0.0.12:2380");
        n2.version = "1.5.3-rc1";

        assertThat(n2.join(cluster.token())).isNotNull();
        assertThat(Versions.areCompatible("development", "development")).isTrue();
        assertThat(Versions.areCompatible("2.4.0", "1.4.0")).isFalse();
    }

    @Test
    void clusterVersionLimitsVersionsThatCanJoin() throws Exception {
        JoiningNode n2 = cluster.joiningNode("n2", "10.0.0.12:2380");
        n2.version = "1.3.0";
        refused(
                () -> n2.join(cluster.token()),
                ErrorKind.VERSION_SKEW,
                "cluster of version 1.4: the cluster's upgrade has been finalized");

        cluster.version("1.3");
        cluster.records.commit(SystemTxn.put("version/call", Bytes.utf8("7"))).join();
        n2.join(cluster.token());
        assertThat(cluster.records.get("version/call"))
                .as("the question whether all are of 1.4")
                .isEmpty();

        n2.version = "1.5.0";
        refused(
                () -> n2.join(cluster.token()),
                ErrorKind.VERSION_SKEW,
                "cluster of version 1.3: the cluster's upgrade has not been finalized");
    }

    @Test
    void revokingMemberRevokesItsTokens() throws Exception {
        JoiningNode n2 = cluster.joiningNode("n2", "10.0.0.12:2380");
        JoinToken others = cluster.token(new JoinTokens.CreateRequest(JoinTokens.TTL, 1, null, null, "", "n4", 4));
        JoinToken stolen = cluster.token(new JoinTokens.CreateRequest(JoinTokens.TTL, 1, null, null, "", "n3", 3));

        new Revocations(cluster.records, cluster.now).revokeMember(3, "it was removed");

        refused(() -> n2.join(stolen), ErrorKind.TOKEN, "Token " + stolen.id() + " was revoked at ");
        assertThat(cluster.admissions.tokens().get(stolen.id()).isRevoked()).isTrue();
        n2.join(others);
    }

    @Test
    void rejectsExpiredRevokedUsedOrUnknownToken() {
        JoiningNode n2 = cluster.joiningNode("n2", "10.0.0.12:2380");
        JoinToken used = cluster.token();
        cluster.joiningNode("n9", "10.0.0.19:2380").join(used);
        JoinToken revoked = cluster.token();
        cluster.admissions.tokens().revoke(revoked.id());
        JoinToken expired = cluster.token();
        JoinToken forged = new JoinToken(
                used.clusterId(),
                expired.id(),
                TokenSecret.of(new byte[TokenSecret.LENGTH]),
                used.pins(),
                null,
                used.expires(),
                used.endpoints());

        refused(() -> n2.join(used), ErrorKind.TOKEN, "was already used by n9 (10.0.0.12) at ");
        refused(() -> n2.join(revoked), ErrorKind.TOKEN, "Token " + revoked.id() + " was revoked at ");
        refused(
                () -> n2.join(forged),
                ErrorKind.TOKEN,
                "token " + expired.id() + " is unknown to this cluster, or its secret is wrong");
        cluster.now.advance(Duration.ofMinutes(74));
        refused(
                () -> n2.join(expired),
                ErrorKind.TOKEN,
                "Token " + expired.id() + " expired 14 min ago. Create a new one: [on a member] node-agent add-node");
    }

    @Test
    void namedTokenAdmitsOnlyThatName() {
        JoinToken token = cluster.token(new JoinTokens.CreateRequest(JoinTokens.TTL, 1, null, "n7", "", ""));

        refused(
                () -> cluster.joiningNode("n2", "10.0.0.12:2380").join(token),
                ErrorKind.TOKEN,
                "is restricted to the node name n7, but this node is named n2");
        assertThat(cluster.joiningNode("n7", "10.0.0.17:2380").join(token)).isNotNull();
    }

    @Test
    void rateLimitsWrongTokensPerAddress() {
        JoinToken token = cluster.token();
        JoinToken wrong = new JoinToken(
                1,
                token.id(),
                TokenSecret.of(new byte[TokenSecret.LENGTH]),
                token.pins(),
                null,
                token.expires(),
                token.endpoints());
        JoinRateLimiter limit = new JoinRateLimiter();
        for (int i = 0; i < JoinRateLimiter.FAILURES_PER_SECOND_MAX; i++) {
            assertThat(limit.isExceeded("a", 0)).isFalse();
            limit.wrong("a", 0);
        }

        assertThat(limit.isExceeded("a", 999_999_999)).isTrue();
        assertThat(limit.isExceeded("a", 1_000_000_000)).isFalse();
        assertThat(limit.isExceeded("b", 0)).isFalse();
        JoiningNode n2 = cluster.joiningNode("n2", "10.0.0.12:2380");
        refused(() -> n2.join(wrong), ErrorKind.TOKEN, "its secret is wrong");
    }

    @Test
    void retriedJoinGetsSameMemberId() throws Exception {
        JoiningNode n2 = cluster.joiningNode("n2", "10.0.0.12:2380");
        JoinToken token = cluster.token();

        JoinGrant first = n2.join(token);
        JoinGrant second = n2.join(token);

        assertThat(second.memberId()).isEqualTo(first.memberId());
        assertThat(Pem.certificates(second.certificate()).get(0).getPublicKey()).isEqualTo(n2.keys.getPublic());
        assertThat(cluster.admissions.tokens().get(token.id()).uses()).hasSize(1);
    }

    @Test
    void admitsOnlyOneOfTwoConcurrentJoinsWithSameName() throws Exception {
        ExecutorService both = Executors.newFixedThreadPool(2);
        try {
            for (int round = 0; round < 10; round++) {
                String name = "twin" + round;
                JoinToken token = cluster.token(new JoinTokens.CreateRequest(JoinTokens.TTL, 2, null, null, "", ""));
                List<Callable<JoinGrant>> joins = List.of(
                        () -> cluster.joiningNode(name, "10.0.1.1:1").join(token),
                        () -> cluster.joiningNode(name, "10.0.1.2:2").join(token));
                int granted = 0;
                for (Future<JoinGrant> join : both.invokeAll(joins)) {
                    try {
                        cluster.members
                                .remove(join.get().invitation().memberId())
                                .join();
                        granted++;
                    } catch (ExecutionException e) {
                        assertThat(ErrorTranslator.toAgentException(e).kind()).isEqualTo(ErrorKind.CONFLICT);
                    }
                }
                assertThat(granted).isEqualTo(1);
                cluster.records
                        .list(PendingJoin.RECORDS)
                        .forEach(found -> cluster.records
                                .commit(new SystemTxn(List.of(), List.of(new SystemTxn.Change(found.name(), null))))
                                .join());
            }
        } finally {
            both.shutdownNow();
        }
    }

    @Test
    void admitsNodeOnlyWhileQuorumIsReachable() {
        cluster.members.voter(0x12, "n2", "10.0.0.12:2380").voter(0x13, "n3", "10.0.0.13:2380");
        cluster.members.markUnreachable(0x12);
        assertThat(cluster.joiningNode("n4", "10.0.0.14:2380").join(cluster.token()))
                .isNotNull();

        cluster.members.markUnreachable(0x13);

        refused(
                () -> cluster.joiningNode("n5", "10.0.0.15:2380").join(cluster.token()),
                ErrorKind.NO_LEADER,
                "No quorum: 1 of 3 voters reachable (n1). Not reachable: n2, n3.");
    }

    @Test
    void onlyLeaderAdmitsNodes() {
        JoinToken token = cluster.token();
        cluster.leaderId = 0x12;

        refused(
                () -> cluster.joiningNode("n2", "10.0.0.12:2380").join(token),
                ErrorKind.NO_LEADER,
                "is not the leader");
    }

    @Test
    void rejectsMalformedRequest() {
        JoinToken token = cluster.token();
        refused(() -> cluster.joiningNode("n 2", "10.0.0.12:2380").join(token), ErrorKind.USAGE, "is malformed: name");
        refused(() -> cluster.joiningNode("n2", "10.0.0.12").join(token), ErrorKind.USAGE, "is malformed");
        refused(
                () -> cluster.admissions.admit(
                        new JoinRequest(null, null, null, null, null, null, null, null, null, 0, 0, 0, 0, false),
                        "10.0.0.12"),
                ErrorKind.USAGE,
                "is missing");
    }

    private static void refusedWith(
            JoiningNode newcomer, JoinToken token, Consumer<JoiningNode> fault, ErrorKind code, String message) {
        String version = newcomer.version;
        long free = newcomer.diskFreeBytes;
        fault.accept(newcomer);
        refused(() -> newcomer.join(token), code, message);
        newcomer.version = version;
        newcomer.diskFreeBytes = free;
        newcomer.clockAheadMillis = 0;
    }

    private static void refused(ThrowingCallable join, ErrorKind code, String message) {
        assertThatThrownBy(join).isInstanceOfSatisfying(AgentException.class, refusal -> {
            assertThat(refusal.getMessage()).contains(message);
            assertThat(refusal.kind()).isEqualTo(code);
        });
    }

    private MemberAttributes attributes(long id) {
        return MemberAttributes.decode(cluster.records
                .get(MemberAttributes.recordName(id))
                .orElseThrow()
                .value());
    }

    private static String text(SystemRecord found) {
        return new String(found.value().unsafeArray(), StandardCharsets.UTF_8);
    }
}
