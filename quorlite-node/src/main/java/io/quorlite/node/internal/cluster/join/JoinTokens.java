package io.quorlite.node.internal.cluster.join;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.datastore.internal.Role;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.cluster.pki.CaRecords;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.cluster.pki.Revocations;
import io.quorlite.node.internal.cluster.pki.SpkiPin;
import io.quorlite.node.internal.cluster.token.JoinToken;
import io.quorlite.node.internal.cluster.token.TokenId;
import io.quorlite.node.internal.cluster.token.TokenSecret;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.replication.PeerAddress;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import io.quorlite.system.SystemTxn.Change;
import io.quorlite.system.SystemTxn.Condition;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Creates, verifies and revokes the cluster's join tokens. They are stored in the cluster metadata, so any member can
 * create and verify them. Only a hash of each secret is stored. Methods that write block until the commit completes.
 * Thread-safe.
 */
public final class JoinTokens {
    public static final Duration TTL = Duration.ofHours(1);
    public static final int USES_MAX = 100;

    private static final Duration TTL_MAX = Duration.ofDays(366);
    private static final int TOKENS_MAX = 256;
    /** How long an expired token is kept, and shown by {@code node-agent token list}, before it may be deleted. */
    private static final Duration EXPIRED_RETENTION = Duration.ofDays(7);

    private static final int TEXT_LENGTH_MAX = 200;

    private final SystemRecords records;
    private final long clusterId;
    private final InstantSource clock;
    private final Revocations revocations;
    private final SecureRandom random = new SecureRandom();

    public JoinTokens(SystemRecords records, long clusterId, InstantSource clock) {
        this.records = records;
        this.clusterId = clusterId;
        this.clock = clock;
        this.revocations = new Revocations(records, clock);
    }

    /**
     * The parameters of a new join token.
     *
     * @param role the role for nodes that join with the token; null to let the cluster choose
     * @param name the only node name allowed to join with the token; null for any
     * @param madeBy the ID of the member that creates the token or whose certificate is used to create it; 0 for none.
     *     Revoking that member's certificates also revokes the token
     */
    public record CreateRequest(
            Duration ttl,
            int uses,
            @Nullable Role role,
            @Nullable String name,
            String description,
            String createdBy,
            long madeBy) {
        public static final CreateRequest DEFAULT = new CreateRequest(TTL, 1, null, null, "", "");

        public CreateRequest(
                Duration ttl,
                int uses,
                @Nullable Role role,
                @Nullable String name,
                String description,
                String createdBy) {
            this(ttl, uses, role, name, description, createdBy, 0);
        }

        public CreateRequest {
            if (ttl.compareTo(Duration.ofSeconds(1)) < 0 || ttl.compareTo(TTL_MAX) > 0) {
                throw new AgentException(
                        ErrorKind.USAGE, "A token's TTL must be between 1 second and " + TTL_MAX.toDays() + " days.");
            }
            if (uses < 1 || uses > USES_MAX) {
                throw new AgentException(
                        ErrorKind.USAGE,
                        "A token's number of uses must be between 1 and " + USES_MAX + ", not " + uses + ".");
            }
            if (name != null) {
                LeafIdentity.requireName("--name", name);
            }
            if (description.length() > TEXT_LENGTH_MAX || createdBy.length() > TEXT_LENGTH_MAX) {
                throw new AgentException(
                        ErrorKind.USAGE,
                        "A token's description must be at most " + TEXT_LENGTH_MAX + " characters long.");
            }
            if (description.chars().anyMatch(Character::isISOControl)) {
                throw new AgentException(ErrorKind.USAGE, "A token's description must not contain control characters.");
            }
        }
    }

    /**
     * Creates a join token. The returned value holds the only copy of its secret.
     *
     * @param endpoints the members' admin API addresses, in the order in which a joining node should try them; only the
     *     first {@code JoinToken.ENDPOINTS_MAX} are used
     */
    public JoinToken create(CreateRequest request, List<PeerAddress> endpoints) {
        if (endpoints.isEmpty()) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "NO_ADMIN_ADDRESS",
                    "Cannot create a join token: no member has an admin address that other hosts can reach.",
                    Advice.of(
                            "Set one on this node, then restart the node: ",
                            Step.of("config set", "listen.admin=HOST:2382")));
        }
        Instant now = clock.instant();
        List<Change> changes = new ArrayList<>(expiredDeletions(now));
        if (changes.isEmpty() && all().size() >= TOKENS_MAX) {
            changes.add(oldestDeadDeletion(now));
        }
        for (int attempt = 0; attempt < 5; attempt++) { // IDs are short, so a collision is possible
            JoinToken token = generate(request, endpoints, now);
            String name = TokenRecord.recordName(token.id());
            List<Change> all = new ArrayList<>(changes);
            all.add(new Change(name, RecordJson.write(recordOf(token, request, now))));
            if (DatastoreWaits.awaitRepeatable(records.commit(new SystemTxn(List.of(new Condition(name, 0)), all)))) {
                return token;
            }
        }
        throw new AgentException(ErrorKind.INTERNAL_ERROR, "cannot generate an unused token ID");
    }

    private JoinToken generate(CreateRequest request, List<PeerAddress> endpoints, Instant now) {
        List<SpkiPin> pins = new CaRecords(records)
                .trusted().stream().limit(JoinToken.PINS_MAX).map(SpkiPin::of).toList();
        if (pins.isEmpty()) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "PLAIN_TEXT",
                    "This cluster has no certificate authority (CA), so nodes cannot join it securely.",
                    Advice.of("Create a cluster with a CA: ", Step.of("init")));
        }
        return JoinToken.generate(
                random,
                clusterId,
                pins,
                request.role(),
                Instant.ofEpochSecond(now.plus(request.ttl()).getEpochSecond()),
                endpoints.stream().distinct().limit(JoinToken.ENDPOINTS_MAX).toList());
    }

    private static TokenRecord recordOf(JoinToken token, CreateRequest request, Instant now) {
        return new TokenRecord(
                token.id().toString(),
                HexFormat.of().formatHex(token.secret().sha256().unsafeArray()),
                request.role(),
                request.name(),
                request.description(),
                request.createdBy(),
                now.getEpochSecond(),
                token.expires().getEpochSecond(),
                request.uses(),
                List.of(),
                0,
                request.madeBy() == 0 ? null : LeafIdentity.hex(request.madeBy()));
    }

    /**
     * Decodes a stored token. The token counts as revoked if the certificates of the member that created it are
     * revoked, so that a removed member's tokens cannot be used to join.
     */
    private TokenRecord read(SystemRecord found) {
        TokenRecord token = RecordJson.read(found, TokenRecord.class);
        if (token.madeBy() == null || token.isRevoked()) {
            return token;
        }
        OptionalLong deniedSince = revocations.revokedSince(Long.parseUnsignedLong(token.madeBy(), 16));
        return deniedSince.isEmpty() ? token : token.revokedAt(deniedSince.getAsLong());
    }

    private List<Change> expiredDeletions(Instant now) {
        return all().stream()
                .filter(token -> token.isExpired(now.minus(EXPIRED_RETENTION)))
                .limit(SystemTxn.CHANGES_MAX / 2)
                .map(token -> new Change(TokenRecord.RECORDS + token.id(), null))
                .toList();
    }

    /**
     * Returns the change that deletes the oldest token that can no longer admit any node, not even a node that retries
     * its join.
     *
     * @throws AgentException if there is no such token
     */
    private Change oldestDeadDeletion(Instant now) {
        long retrySeconds = now.minus(Admissions.RETRY_WINDOW).getEpochSecond();
        return all().stream()
                .filter(token -> token.isRevoked()
                        || (!token.isUsable(now) && token.uses().stream().allMatch(use -> use.at() < retrySeconds)))
                .min(Comparator.comparingLong(TokenRecord::createdAt))
                .map(token -> new Change(TokenRecord.RECORDS + token.id(), null))
                .orElseThrow(() -> new AgentException(
                        ErrorKind.CONFLICT,
                        "TOO_MANY_TOKENS",
                        "The cluster has reached its limit of " + TOKENS_MAX + " join tokens.",
                        Advice.of(
                                "Revoke a token that you no longer need: ",
                                Step.of("token list"),
                                ", then ",
                                Step.of("token revoke", "ID"))));
    }

    /** Returns all stored tokens, newest first. */
    public List<TokenRecord> all() {
        return records.list(TokenRecord.RECORDS).stream()
                .map(this::read)
                .sorted(Comparator.comparingLong(TokenRecord::createdAt).reversed())
                .toList();
    }

    /**
     * Returns a token's record.
     *
     * @throws AgentException if the token does not exist
     */
    public TokenRecord get(TokenId id) {
        return find(id).map(Found::token).orElseThrow(() -> unknown(id));
    }

    /** Revokes a token, so that no further node can join with it. Existing members are not affected. */
    public TokenRecord revoke(TokenId id) {
        while (true) {
            Found found = find(id).orElseThrow(() -> unknown(id));
            if (found.token().isRevoked()) {
                return found.token();
            }
            TokenRecord revoked = found.token().revokedAt(clock.instant().getEpochSecond());
            if (DatastoreWaits.awaitRepeatable(
                    records.commit(new SystemTxn(List.of(found.unchanged()), List.of(found.to(revoked)))))) {
                return revoked;
            }
        }
    }

    private static AgentException unknown(TokenId id) {
        return new AgentException(
                ErrorKind.CONFLICT,
                "TOKEN_NOT_FOUND",
                "There is no token " + id + ".",
                Advice.of("To list the tokens: ", Step.of("token list")));
    }

    /** A decoded token together with the system record that it was read from, for conditional updates. */
    record Found(SystemRecord read, TokenRecord token) {
        Condition unchanged() {
            return new Condition(read.name(), read.version());
        }

        Change to(TokenRecord changed) {
            return new Change(read.name(), RecordJson.write(changed));
        }
    }

    Optional<Found> find(TokenId id) {
        return records.get(TokenRecord.recordName(id)).map(found -> new Found(found, read(found)));
    }

    /**
     * Returns the token if {@code secret} matches, otherwise empty. Compares a hash even for an unknown ID, so that
     * timing does not reveal whether the token exists.
     */
    Optional<Found> verified(TokenId id, TokenSecret secret) {
        Optional<Found> found = find(id);
        String hash = found.map(here -> here.token().secretHash()).orElse("00".repeat(32));
        boolean matches = secret.matches(Bytes.wrap(HexFormat.of().parseHex(hash)));
        return matches ? found : Optional.empty();
    }
}
