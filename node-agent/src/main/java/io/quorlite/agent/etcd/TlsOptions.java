package io.quorlite.agent.etcd;

import static io.quorlite.agent.etcd.flags.EtcdFlag.AUTO_TLS;
import static io.quorlite.agent.etcd.flags.EtcdFlag.CERT_FILE;
import static io.quorlite.agent.etcd.flags.EtcdFlag.CIPHER_SUITES;
import static io.quorlite.agent.etcd.flags.EtcdFlag.CLIENT_CERT_ALLOWED_CN;
import static io.quorlite.agent.etcd.flags.EtcdFlag.CLIENT_CERT_ALLOWED_HOSTNAME;
import static io.quorlite.agent.etcd.flags.EtcdFlag.CLIENT_CERT_AUTH;
import static io.quorlite.agent.etcd.flags.EtcdFlag.CLIENT_CRL_FILE;
import static io.quorlite.agent.etcd.flags.EtcdFlag.KEY_FILE;
import static io.quorlite.agent.etcd.flags.EtcdFlag.LISTEN_CLIENT_URLS;
import static io.quorlite.agent.etcd.flags.EtcdFlag.LISTEN_PEER_URLS;
import static io.quorlite.agent.etcd.flags.EtcdFlag.PEER_AUTO_TLS;
import static io.quorlite.agent.etcd.flags.EtcdFlag.PEER_CERT_ALLOWED_CN;
import static io.quorlite.agent.etcd.flags.EtcdFlag.PEER_CERT_ALLOWED_HOSTNAME;
import static io.quorlite.agent.etcd.flags.EtcdFlag.PEER_CERT_FILE;
import static io.quorlite.agent.etcd.flags.EtcdFlag.PEER_CLIENT_CERT_AUTH;
import static io.quorlite.agent.etcd.flags.EtcdFlag.PEER_CLIENT_CERT_FILE;
import static io.quorlite.agent.etcd.flags.EtcdFlag.PEER_CLIENT_KEY_FILE;
import static io.quorlite.agent.etcd.flags.EtcdFlag.PEER_CRL_FILE;
import static io.quorlite.agent.etcd.flags.EtcdFlag.PEER_KEY_FILE;
import static io.quorlite.agent.etcd.flags.EtcdFlag.PEER_TRUSTED_CA_FILE;
import static io.quorlite.agent.etcd.flags.EtcdFlag.SELF_SIGNED_CERT_VALIDITY;
import static io.quorlite.agent.etcd.flags.EtcdFlag.TLS_MAX_VERSION;
import static io.quorlite.agent.etcd.flags.EtcdFlag.TLS_MIN_VERSION;
import static io.quorlite.agent.etcd.flags.EtcdFlag.TRUSTED_CA_FILE;

import io.quorlite.agent.etcd.flags.EtcdFlag;
import io.quorlite.agent.etcd.flags.EtcdUrl;
import io.quorlite.agent.etcd.flags.FlagValues;
import io.quorlite.agent.etcd.tls.FileTls;
import io.quorlite.agent.etcd.tls.TlsFiles;
import io.quorlite.agent.etcd.tls.TlsFiles.KeyPairFiles;
import io.quorlite.agent.etcd.tls.TlsVersions;
import io.quorlite.common.internal.Pem;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.node.internal.cluster.pki.Credentials;
import io.quorlite.node.internal.cluster.pki.SelfSignedCertificate;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS flags of the client ports or of the peer port. etcd drops some combinations of them with a warning; here a
 * flag that restricts access takes effect or fails the start. The exception is the peer flags beside http URLs, which
 * launchers pass because a cluster's peer scheme cannot be changed by flags alone.
 *
 * @param side {@code client} or {@code peer}, which also names the directory of a self-signed certificate
 */
record TlsOptions(
        String side,
        EtcdFlag listenUrls,
        EtcdFlag certificate,
        EtcdFlag key,
        EtcdFlag trustedCa,
        EtcdFlag certificateAuth,
        EtcdFlag revocations,
        EtcdFlag allowedCommonNames,
        EtcdFlag allowedHosts,
        EtcdFlag selfSigned) {
    private static final Logger LOG = LoggerFactory.getLogger(TlsOptions.class);

    static final TlsOptions CLIENT = new TlsOptions(
            "client",
            LISTEN_CLIENT_URLS,
            CERT_FILE,
            KEY_FILE,
            TRUSTED_CA_FILE,
            CLIENT_CERT_AUTH,
            CLIENT_CRL_FILE,
            CLIENT_CERT_ALLOWED_CN,
            CLIENT_CERT_ALLOWED_HOSTNAME,
            AUTO_TLS);
    static final TlsOptions PEER = new TlsOptions(
            "peer",
            LISTEN_PEER_URLS,
            PEER_CERT_FILE,
            PEER_KEY_FILE,
            PEER_TRUSTED_CA_FILE,
            PEER_CLIENT_CERT_AUTH,
            PEER_CRL_FILE,
            PEER_CERT_ALLOWED_CN,
            PEER_CERT_ALLOWED_HOSTNAME,
            PEER_AUTO_TLS);

    /**
     * Loads the certificates for {@code urls}, and creates a self-signed one if the flags ask for that.
     *
     * @return null if none of the URLs uses TLS
     * @throws AgentException if a file is invalid, or a flag would have no effect
     */
    @Nullable FileTls load(FlagValues flags, List<EtcdUrl> urls, Path dataDirectory) throws IOException {
        TlsVersions versions = versions(flags);

        if (urls.stream().noneMatch(EtcdUrl::usesTls)) {
            List<EtcdFlag> restricting =
                    Stream.concat(Stream.of(trustedCa), needingCa()).toList();
            if (!isPeer()) {
                refuseChanged(
                        flags,
                        restricting.stream(),
                        "no URL in " + listenUrls + " uses TLS; use an https URL, or remove the flag");
            }
            List<EtcdFlag> unused = Stream.concat(Stream.of(certificate, key, selfSigned), restricting.stream())
                    .filter(flags::isChanged)
                    .toList();
            if (!unused.isEmpty()) {
                LOG.warn(
                        "ignoring {} for incoming connections: no URL in {} uses TLS, so {}s are not authenticated",
                        unused,
                        listenUrls,
                        side);
            }
            return null;
        }
        return load(flags, urls, dataDirectory, versions);
    }

    /**
     * Loads the certificates with which a member that listens without TLS dials the members that have moved to TLS.
     * Returns null if the flags name none, or invalid ones.
     */
    @Nullable FileTls loadForDialing(FlagValues flags, Path dataDirectory) {
        if (!flags.isSet(certificate) && !flags.isOn(selfSigned)) {
            return null;
        }
        try {
            return load(flags, flags.urls(listenUrls), dataDirectory, versions(flags));
        } catch (IOException | AgentException e) {
            LOG.warn("this member cannot connect to peers with https URLs: {}", ErrorTranslator.describe(e));
            return null;
        }
    }

    private static TlsVersions versions(FlagValues flags) {
        return TlsVersions.of(flags.text(TLS_MIN_VERSION), flags.text(TLS_MAX_VERSION), flags.list(CIPHER_SUITES));
    }

    private Stream<EtcdFlag> needingCa() {
        return Stream.of(certificateAuth, revocations, allowedCommonNames, allowedHosts);
    }

    private FileTls load(FlagValues flags, List<EtcdUrl> urls, Path dataDirectory, TlsVersions versions)
            throws IOException {
        if (!flags.isSet(trustedCa)) {
            refuseChanged(flags, needingCa(), "no CA verifies " + side + " certificates; set " + trustedCa);
        }
        KeyPairFiles given = pair(flags, certificate, key);
        if (given == null && !flags.isOn(selfSigned)) {
            throw usage(urls.stream().filter(EtcdUrl::usesTls).toList().get(0) + " needs a certificate for TLS: set "
                    + certificate + " and " + key + ", or " + selfSigned);
        }
        if (given == null && isPeer()) {
            refuseChanged(
                    flags,
                    Stream.of(trustedCa),
                    "no CA signs the certificates of " + selfSigned + "; set " + certificate + ", or remove the flag");
        }
        KeyPairFiles own = given == null ? selfSigned(flags, urls, dataDirectory) : given;
        KeyPairFiles dialing = isPeer() ? pair(flags, PEER_CLIENT_CERT_FILE, PEER_CLIENT_KEY_FILE) : null;
        if (flags.isSet(allowedCommonNames) && flags.isSet(allowedHosts)) {
            throw usage(allowedCommonNames + " and " + allowedHosts + " are mutually exclusive; remove one of them");
        }
        return new FileTls(new TlsFiles(
                own,
                dialing == null ? own : dialing,
                flags.path(trustedCa),
                flags.path(revocations),
                flags.list(allowedCommonNames),
                flags.list(allowedHosts),
                given == null,
                versions));
    }

    private boolean isPeer() {
        return listenUrls == LISTEN_PEER_URLS;
    }

    private static void refuseChanged(FlagValues flags, Stream<EtcdFlag> candidates, String reason) {
        candidates.filter(flags::isChanged).findFirst().ifPresent(flag -> {
            throw usage(flag + " would have no effect, because " + reason);
        });
    }

    private static @Nullable KeyPairFiles pair(FlagValues flags, EtcdFlag certificate, EtcdFlag key) {
        Path certificateFile = flags.path(certificate);
        Path keyFile = flags.path(key);
        if (certificateFile == null && keyFile == null) {
            return null;
        }
        if (certificateFile == null || keyFile == null) {
            throw usage(certificate + " and " + key + " must both be present");
        }
        return new KeyPairFiles(certificateFile, keyFile);
    }

    /**
     * Returns the self-signed certificate from the place where etcd keeps it, and creates it if it is missing or
     * corrupt.
     */
    private KeyPairFiles selfSigned(FlagValues flags, List<EtcdUrl> urls, Path dataDirectory) throws IOException {
        Duration lifetime = Duration.ofDays(365 * flags.number(SELF_SIGNED_CERT_VALIDITY, 1, 1_000));
        Path directory = new DataFolder(dataDirectory).selfSigned(side);
        KeyPairFiles files = new KeyPairFiles(directory.resolve("cert.pem"), directory.resolve("key.pem"));
        if (Files.exists(files.certificate()) && Files.exists(files.key()) && isIntact(files)) {
            return files;
        }
        List<String> hosts = urls.stream()
                .map(url -> url.isUnix() ? "localhost" : url.address().host())
                .distinct()
                .toList();
        try {
            Credentials created = SelfSignedCertificate.create(hosts, Instant.now(), lifetime);
            DurableFile.createDirectories(directory);
            Files.deleteIfExists(files.certificate()); // a crash must not leave the old certificate beside a new key
            DurableFile.replace(files.key(), Pem.of(created.key()), "rw-------");
            DurableFile.replace(files.certificate(), Pem.of(created.chain()));
            return files;
        } catch (CertificateException e) {
            throw new IOException("cannot create the certificate for " + selfSigned, e);
        }
    }

    /** Returns whether both files can be parsed and, if the key is an EC key as in etcd, belong together. */
    private static boolean isIntact(KeyPairFiles files) throws IOException {
        try {
            X509Certificate certificate =
                    Pem.certificates(Files.readString(files.certificate())).get(0);
            if (!(Pem.privateKey(Files.readString(files.key())) instanceof ECPrivateKey key)) {
                return true;
            }
            Signature signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(key);
            byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            return signature.verify(signed);
        } catch (GeneralSecurityException | CharacterCodingException | IllegalArgumentException e) {
            return false;
        }
    }

    private static AgentException usage(String message) {
        return new AgentException(ErrorKind.USAGE, message);
    }
}
