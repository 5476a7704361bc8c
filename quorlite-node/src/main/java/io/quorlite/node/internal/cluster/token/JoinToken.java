package io.quorlite.node.internal.cluster.token;

import io.quorlite.common.internal.Step;
import io.quorlite.datastore.internal.Role;
import io.quorlite.node.internal.cluster.pki.IpLiteral;
import io.quorlite.node.internal.cluster.pki.SpkiPin;
import io.quorlite.replication.PeerAddress;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The token that {@code node-agent add-node} prints and {@code node-agent join} accepts. It holds the cluster's
 * addresses, the hashes of its CAs' public keys, and the secret that authorizes a join. {@link TokenCodec} defines the
 * compact text form. A plain form, {@code host:port/id.secret/sha256:…}, can be typed by hand and omits the cluster ID,
 * role and expiry, which the cluster already knows.
 *
 * @param clusterId 0 if the token does not include it
 * @param pins the public key hashes of the CAs, one of which must have signed the cluster's certificates; two during a
 *     CA rotation
 * @param role the role for the joining node; null to let the cluster choose
 * @param expires the expiry time in whole seconds, or the epoch if the token does not include it. Informational: the
 *     cluster enforces the expiry time that it has stored
 * @param endpoints the members' admin API addresses, with IP addresses in canonical form
 */
public record JoinToken(
        long clusterId,
        TokenId id,
        TokenSecret secret,
        List<SpkiPin> pins,
        @Nullable Role role,
        Instant expires,
        List<PeerAddress> endpoints) {
    /** A fixed prefix by which secret scanners can recognize leaked tokens. */
    public static final String PREFIX = "nat1_";

    public static final int PINS_MAX = 2;
    public static final int ENDPOINTS_MAX = 8;
    private static final int HOST_LENGTH_MAX = 253;
    private static final long EXPIRES_SECONDS_MAX = 0xffff_ffffL;

    public JoinToken {
        pins = List.copyOf(pins);
        endpoints = endpoints.stream().map(JoinToken::normal).toList();
        if (pins.isEmpty() || pins.size() > PINS_MAX) {
            throw new IllegalArgumentException("a token must have 1 or " + PINS_MAX + " CA pins, not " + pins.size());
        }
        if (endpoints.isEmpty() || endpoints.size() > ENDPOINTS_MAX) {
            throw new IllegalArgumentException(
                    "a token must have 1 to " + ENDPOINTS_MAX + " endpoints, not " + endpoints.size());
        }
        if (expires.getNano() != 0 || expires.getEpochSecond() < 0 || expires.getEpochSecond() > EXPIRES_SECONDS_MAX) {
            throw new IllegalArgumentException("invalid token expiry time: " + expires);
        }
    }

    private static PeerAddress normal(PeerAddress endpoint) {
        String host = IpLiteral.canonical(endpoint.host());
        boolean name = IpLiteral.parse(host).isEmpty();
        if (endpoint.port() == 0 || (name && (host.length() > HOST_LENGTH_MAX || !host.matches("[a-z0-9._-]+")))) {
            throw new IllegalArgumentException("invalid join endpoint: " + endpoint);
        }
        return new PeerAddress(host, endpoint.port());
    }

    /** Creates a token with a random ID and secret. */
    public static JoinToken generate(
            SecureRandom random,
            long clusterId,
            List<SpkiPin> pins,
            @Nullable Role role,
            Instant expires,
            List<PeerAddress> endpoints) {
        return new JoinToken(
                clusterId, TokenId.generate(random), TokenSecret.generate(random), pins, role, expires, endpoints);
    }

    /**
     * Parses a token in either form: compact ({@code nat1_…}) or plain ({@code host:port/id.secret/sha256:…}). Ignores
     * whitespace, such as line breaks that a terminal inserted.
     *
     * @throws MalformedTokenException if the text is not a token or is truncated
     */
    public static JoinToken parse(String text) {
        String bare = text.replaceAll("\\s+", "");
        if (bare.startsWith(PREFIX)) {
            return TokenCodec.decode(bare.substring(PREFIX.length()));
        }
        if (bare.contains("/sha256:")) {
            return PlainToken.parse(bare);
        }
        if (bare.toLowerCase(Locale.ROOT).matches("nat\\d+_.*")) {
            throw new MalformedTokenException("This version does not support the token's format (it begins with "
                    + bare.substring(0, bare.indexOf('_') + 1) + ", not " + PREFIX
                    + "). Install the version that the cluster runs.");
        }
        throw new MalformedTokenException(
                bare.isEmpty()
                        ? "The token is empty"
                        : "This is not a join token: join tokens begin with " + PREFIX + ". Create one: "
                                + Step.on("a member", "add-node"));
    }

    /**
     * Returns the token as the string that a user passes to {@code node-agent join}, starting with {@link #PREFIX}. It
     * includes the secret, so never log it.
     */
    public String text() {
        return PREFIX + TokenCodec.encode(this);
    }

    /** Returns a description that omits the secret. */
    @Override
    public String toString() {
        return "token " + id + " for " + endpoints;
    }
}
