package io.quorlite.node.internal.cluster.join;

import io.quorlite.node.internal.cluster.pki.CertificateRequests;
import io.quorlite.node.internal.cluster.pki.LeafCertificates;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.cluster.pki.SpkiPin;
import io.quorlite.node.internal.cluster.token.TokenId;
import io.quorlite.node.internal.cluster.token.TokenSecret;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.replication.PeerAddress;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A join request whose fields have been validated as well-formed. Its token has not been verified yet, so the request
 * may still be rejected.
 *
 * @param keyHash the hash of the joining node's public key; the node has proved that it holds the private key
 */
record CheckedRequest(
        TokenId tokenId,
        TokenSecret secret,
        PublicKey key,
        String keyHash,
        String name,
        PeerAddress peerAddress,
        List<String> hosts,
        List<String> clientUrls,
        String version,
        String failureDomain,
        int weight,
        long clockMillis,
        long diskFreeBytes,
        long timeoutMillis,
        boolean arbiter) {
    private static final int TEXT_LENGTH_MAX = 200;
    private static final int URLS_MAX = 16;
    private static final int TIMEOUT_SECONDS_MAX = 3600;

    CheckedRequest {
        hosts = List.copyOf(hosts);
        clientUrls = List.copyOf(clientUrls);
    }

    /**
     * Validates a request.
     *
     * @throws AgentException naming the invalid field
     */
    static CheckedRequest of(JoinRequest request) {
        try {
            PublicKey key = CertificateRequests.verifiedKey(
                    Base64.getDecoder().decode(given("certificateRequest", request.certificateRequest())));
            String name = LeafIdentity.client(0, text("name", request.name())).name(); // validates the name's syntax
            PeerAddress address = PeerAddress.parse(text("peerAddress", request.peerAddress()));
            List<String> hosts = new ArrayList<>(List.of(LeafCertificates.canonicalHost(address.host())));
            for (String host : Objects.requireNonNullElse(request.hosts(), List.<String>of())) {
                hosts.add(LeafCertificates.canonicalHost(text("hosts", host)));
            }
            List<String> urls = Objects.requireNonNullElse(request.clientUrls(), List.of());
            urls.forEach(url -> text("clientUrls", url));
            if (hosts.size() > LeafCertificates.HOSTS_MAX || urls.size() > URLS_MAX) {
                throw new IllegalArgumentException("too many addresses");
            }
            return new CheckedRequest(
                    TokenId.parse(given("tokenId", request.tokenId())),
                    TokenSecret.parse(given("secret", request.secret())),
                    key,
                    SpkiPin.of(key).hex(),
                    name,
                    address,
                    hosts,
                    urls,
                    text("version", request.version()),
                    line(Objects.requireNonNullElse(request.failureDomain(), "")),
                    request.weight(),
                    request.clockMillis(),
                    request.diskFreeBytes(),
                    1000L * Math.max(1, Math.min(request.timeoutSeconds(), TIMEOUT_SECONDS_MAX)),
                    request.arbiter());
        } catch (IllegalArgumentException | CertificateException e) {
            throw new AgentException(
                    ErrorKind.USAGE, "BAD_REQUEST", "The join request is malformed: " + e.getMessage(), "");
        }
    }

    private static String given(String field, @Nullable String value) {
        if (value == null || value.isEmpty()) {
            throw new IllegalArgumentException(field + " is missing");
        }
        return value;
    }

    private static String text(String field, @Nullable String value) {
        String given = given(field, value);
        if (given.length() > TEXT_LENGTH_MAX || given.chars().anyMatch(c -> c <= ' ')) {
            throw new IllegalArgumentException(
                    field + " is longer than " + TEXT_LENGTH_MAX + " characters or contains whitespace");
        }
        return given;
    }

    /**
     * Validates that a failure domain is short and has no control characters, because a member's attributes are stored
     * as text with one attribute per line.
     */
    private static String line(String value) {
        if (value.length() > TEXT_LENGTH_MAX || value.chars().anyMatch(c -> c < ' ')) {
            throw new IllegalArgumentException(
                    "failureDomain is longer than " + TEXT_LENGTH_MAX + " characters or contains control characters");
        }
        return value;
    }
}
