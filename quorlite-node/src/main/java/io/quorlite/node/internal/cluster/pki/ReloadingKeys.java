package io.quorlite.node.internal.cluster.pki;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A key manager that gives each TLS handshake the node's newest key and certificate. Each renewal gets a new key alias.
 * The last few aliases stay valid, so a handshake that chose its alias just before a renewal still gets a matching key
 * and certificate. Thread-safe.
 */
final class ReloadingKeys extends X509ExtendedKeyManager {
    private static final int GENERATIONS_KEPT = 4;

    private record Generation(String alias, Credentials credentials) {}

    /** The current credentials and the last few that they replaced, each with its key alias, newest first. */
    private volatile List<Generation> generations = List.of();

    private long count;

    synchronized void setCredentials(Credentials credentials) {
        Generation newest = new Generation("generation-" + ++count, credentials);
        generations = Stream.concat(Stream.of(newest), generations.stream())
                .limit(GENERATIONS_KEPT)
                .toList();
    }

    Optional<Credentials> credentials() {
        return generations.stream().findFirst().map(Generation::credentials);
    }

    private @Nullable String newestFor(String keyType) {
        // JSSE requests "EC", or "EC_EC" and similar for older cipher suites; the key's algorithm is always the prefix
        return generations.stream()
                .findFirst()
                .filter(newest -> keyType.startsWith(newest.credentials().key().getAlgorithm()))
                .map(Generation::alias)
                .orElse(null);
    }

    private @Nullable Credentials of(@Nullable String alias) {
        return generations.stream()
                .filter(generation -> generation.alias().equals(alias))
                .findFirst()
                .map(Generation::credentials)
                .orElse(null);
    }

    // The peer's accepted issuers are ignored: there is only one certificate to present, and the peer then reports what
    // is wrong with it.

    @Override
    public @Nullable String chooseEngineServerAlias(
            String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return newestFor(keyType);
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        for (String keyType : keyTypes) {
            String alias = newestFor(keyType);
            if (alias != null) {
                return alias;
            }
        }
        return null;
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return newestFor(keyType);
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return chooseEngineClientAlias(keyTypes, issuers, null);
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        String alias = newestFor(keyType);
        return alias == null ? null : new String[] {alias};
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return getServerAliases(keyType, issuers);
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(@Nullable String alias) {
        Credentials credentials = of(alias);
        return credentials == null ? null : credentials.chain().toArray(X509Certificate[]::new);
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(@Nullable String alias) {
        Credentials credentials = of(alias);
        return credentials == null ? null : credentials.key();
    }
}
