package io.quorlite.node.internal.cluster.join;

import io.quorlite.datastore.internal.Role;
import io.quorlite.node.internal.cluster.token.TokenId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A join token as stored in the cluster metadata under {@code token/<id>}. The secret itself is not stored.
 *
 * @param secretHash the SHA-256 hash of the secret, in hexadecimal
 * @param role the role for nodes that join with the token; null to let the cluster choose
 * @param name the only node name allowed to join with the token; null for any
 * @param revokedAt the revocation time in seconds since the epoch; 0 if not revoked
 * @param madeBy the ID (16 hexadecimal digits) of the member that created the token or whose certificate was used to
 *     create it; null if unknown
 */
public record TokenRecord(
        String id,
        String secretHash,
        @Nullable Role role,
        @Nullable String name,
        String description,
        String createdBy,
        long createdAt,
        long notAfter,
        int maxUses,
        List<Use> uses,
        long revokedAt,
        @Nullable String madeBy) {
    static final String RECORDS = "token/";

    public TokenRecord {
        uses = List.copyOf(uses);
    }

    /**
     * One use of a token by an admitted node.
     *
     * @param keyHash the hash of the public key in the node's certificate request, which identifies the node if it
     *     retries
     */
    public record Use(String keyHash, String memberId, String name, String address, long at) {}

    static String recordName(TokenId id) {
        return RECORDS + id;
    }

    Optional<Use> useOf(String keyHash) {
        return uses.stream().filter(use -> use.keyHash().equals(keyHash)).findFirst();
    }

    public boolean isExpired(Instant now) {
        return now.getEpochSecond() >= notAfter;
    }

    public boolean isRevoked() {
        return revokedAt != 0;
    }

    /** Returns whether the token can still admit a node: it is not expired, revoked or used up. */
    public boolean isUsable(Instant now) {
        return !isExpired(now) && !isRevoked() && uses.size() < maxUses;
    }

    TokenRecord with(Use use) {
        List<Use> more = new ArrayList<>(uses);
        more.removeIf(before -> before.keyHash().equals(use.keyHash()));
        more.add(use);
        return of(more, revokedAt);
    }

    TokenRecord without(String memberId) {
        return of(uses.stream().filter(use -> !use.memberId().equals(memberId)).toList(), revokedAt);
    }

    TokenRecord revokedAt(long seconds) {
        return of(uses, seconds);
    }

    private TokenRecord of(List<Use> newUses, long newRevokedAt) {
        return new TokenRecord(
                id,
                secretHash,
                role,
                name,
                description,
                createdBy,
                createdAt,
                notAfter,
                maxUses,
                newUses,
                newRevokedAt,
                madeBy);
    }
}
