package io.quorlite.node.internal.admin.routes;

import io.quorlite.datastore.MemberOutcome;
import io.quorlite.datastore.internal.Role;
import io.quorlite.node.internal.admin.api.CreateTokenRequest;
import io.quorlite.node.internal.admin.api.NodeRecord;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.api.TokenList;
import io.quorlite.node.internal.admin.api.TokenReply;
import io.quorlite.node.internal.admin.routes.MemberOperations.MemberResult;
import io.quorlite.node.internal.admin.server.AdminCaller;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.admin.status.LocalNode;
import io.quorlite.node.internal.cluster.join.Admissions;
import io.quorlite.node.internal.cluster.join.AttributeRecords;
import io.quorlite.node.internal.cluster.join.JoinRequest;
import io.quorlite.node.internal.cluster.join.JoinTokens;
import io.quorlite.node.internal.cluster.join.TokenRecord;
import io.quorlite.node.internal.cluster.token.JoinToken;
import io.quorlite.node.internal.cluster.token.TokenId;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.server.internal.access.CallerRole;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The admin operations that manage join tokens and admit joining nodes, in a cluster with TLS. The methods block. */
public final class JoinOperations {
    /** The error code by which a rejoining node recognizes its removal. */
    public static final String NOT_A_MEMBER = "NOT_A_MEMBER";

    private static final Duration REJOIN_TTL = Duration.ofDays(1);

    private final LocalNode node;
    private final Admissions admissions;

    public JoinOperations(LocalNode node, Admissions admissions) {
        this.node = node;
        this.admissions = admissions;
    }

    Object join(AdminRequest request) {
        return admissions.admit(request.body(JoinRequest.class), request.origin());
    }

    Object createToken(AdminRequest request) {
        CreateTokenRequest tokenRequest = request.body().isBlank()
                ? new CreateTokenRequest(null, null, null, null, null)
                : request.body(CreateTokenRequest.class);
        return createToken(tokenRequest, request.caller());
    }

    public TokenReply createToken(CreateTokenRequest tokenRequest, AdminCaller caller) {
        Duration ttl =
                tokenRequest.ttlSeconds() == null ? JoinTokens.TTL : Duration.ofSeconds(tokenRequest.ttlSeconds());
        int uses = tokenRequest.uses() == null ? 1 : tokenRequest.uses();
        JoinToken token = admissions
                .tokens()
                .create(
                        new JoinTokens.CreateRequest(
                                ttl,
                                uses,
                                role(tokenRequest.role()),
                                tokenRequest.name(),
                                Objects.requireNonNullElse(tokenRequest.description(), ""),
                                createdBy(caller),
                                issuerId(caller)),
                        endpoints());
        return reply(token, ttl, uses);
    }

    /**
     * Removes the member whose certificate the caller presents, and returns a token with which that node joins again. A
     * token that the caller had created itself would expire with its membership. {@code tokenOnly} and
     * {@code removeOnly} select one of the two steps.
     */
    Object rejoin(AdminRequest request) throws InterruptedException {
        var unused = DatastoreWaits.awaitResult(node.records().sync(), "reading the members");
        long ownId = node.store().recentReplication().memberId();
        Member old = node.store().members().stream()
                .filter(member -> member.id() == request.caller().keptBy())
                .findFirst()
                .orElseThrow(() -> new AgentException(
                        ErrorKind.CONFLICT, NOT_A_MEMBER, "Only a member can rejoin, with its own certificate.", ""));
        if (old.id() == ownId
                || node.members()
                        .statusOf(old.id(), NodeStatus.KIND)
                        .handle((status, failure) -> failure == null)
                        .join()) {
            throw new AgentException(ErrorKind.CONFLICT, old.name() + " is still running, so it cannot be replaced.");
        }
        if (request.flag("removeOnly")) {
            if (!remove(old)) {
                throw neededForQuorum(old);
            }
            return new MemberResult(NodeRecord.hex(old.id()), old.name(), "removed");
        }
        JoinToken token = admissions
                .tokens()
                .create(
                        new JoinTokens.CreateRequest(
                                REJOIN_TTL,
                                1,
                                new AttributeRecords(node.records())
                                        .of(old.id())
                                        .wish(),
                                old.name(),
                                "rejoin after corruption",
                                node.name(),
                                ownId),
                        endpoints());
        if (!request.flag("tokenOnly") && !remove(old)) {
            var unusedRecord = admissions.tokens().revoke(token.id());
            throw neededForQuorum(old);
        }
        return reply(token, REJOIN_TTL, 1);
    }

    private boolean remove(Member old) throws InterruptedException {
        return DatastoreWaits.awaitResult(node.store().memberOrders().remove(old.id()), "removing " + old.name())
                == MemberOutcome.DONE;
    }

    private static AgentException neededForQuorum(Member old) {
        return new AgentException(
                ErrorKind.REFUSED_UNSAFE, "Removing " + old.name() + " would leave too few reachable voters.");
    }

    private static TokenReply reply(JoinToken token, Duration ttl, int uses) {
        return new TokenReply(
                token.text(),
                token.id().toString(),
                token.endpoints().stream().map(PeerAddress::toString).toList(),
                token.expires().toString(),
                ttl.toSeconds(),
                uses);
    }

    private String createdBy(AdminCaller caller) {
        return caller.role() == CallerRole.LOCAL ? "operator on " + node.name() : caller.name();
    }

    private long issuerId(AdminCaller caller) {
        return caller.role() == CallerRole.LOCAL
                ? node.store().status().replication().memberId()
                : caller.keptBy();
    }

    private static @Nullable Role role(@Nullable String word) {
        if (word == null || word.equalsIgnoreCase("auto")) {
            return null;
        }
        if (word.equalsIgnoreCase("arbiter")) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "an arbiter needs no special token: omit --role here, and add --role arbiter to the join command");
        }
        try {
            return Role.valueOf(word.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw new AgentException(ErrorKind.USAGE, "the role must be auto, voter, standby or spare, not " + word);
        }
    }

    /**
     * Returns the admin API addresses to embed in a new join token. This node's address comes first, because the
     * token's requester is known to reach it; the other members' addresses follow.
     */
    private List<PeerAddress> endpoints() {
        List<PeerAddress> endpoints = new ArrayList<>();
        String own = node.addresses().admin();
        if (own != null) {
            endpoints.add(PeerAddress.parse(own));
        }
        for (Member member : node.members().all()) {
            node.records()
                    .get(NodeRecord.recordName(member.id()))
                    .map(NodeRecord::decode)
                    .map(NodeRecord::admin)
                    .ifPresent(address -> endpoints.add(PeerAddress.parse(address)));
        }
        return endpoints.stream().distinct().toList();
    }

    Object tokens() {
        return new TokenList(
                admissions.tokens().all().stream().map(JoinOperations::shown).toList());
    }

    Object revokeToken(AdminRequest request) {
        TokenId id;
        try {
            id = TokenId.parse(request.parameter("id"));
        } catch (IllegalArgumentException e) {
            throw new AgentException(
                    ErrorKind.USAGE, "'" + request.parameter("id") + "' is not a valid token ID (example: k3x9q2)");
        }
        return shown(admissions.tokens().revoke(id));
    }

    private static TokenList.Token shown(TokenRecord token) {
        Instant now = Instant.now();
        return new TokenList.Token(
                token.id(),
                token.role() == null ? "auto" : token.role().name().toLowerCase(Locale.ROOT),
                token.name(),
                token.description(),
                token.createdBy(),
                Instant.ofEpochSecond(token.createdAt()).toString(),
                Instant.ofEpochSecond(token.notAfter()).toString(),
                token.uses().size(),
                token.maxUses(),
                token.uses().stream().map(TokenRecord.Use::name).toList(),
                token.isRevoked()
                        ? "revoked"
                        : token.isExpired(now) ? "expired" : token.isUsable(now) ? "valid" : "used");
    }
}
