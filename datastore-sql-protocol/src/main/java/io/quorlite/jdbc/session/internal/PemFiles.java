package io.quorlite.jdbc.session.internal;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** Loads certificates and private keys from PEM files, for the driver and for an embedded member. Stateless. */
public final class PemFiles {
    private static final Pattern BLOCK = Pattern.compile("-+BEGIN ([A-Z0-9 ]+)-+([A-Za-z0-9+/=\\s]+)-+END ");

    // DER tags, and the flag of a length that takes further bytes.
    private static final int INTEGER = 2;
    private static final int OCTET_STRING = 4;
    private static final int SEQUENCE = 0x30;
    private static final int LONG_LENGTH = 0x80;

    private PemFiles() {}

    /** Returns trust managers that trust only the file's certificates. */
    public static TrustManager[] trust(Path file) throws IOException, GeneralSecurityException {
        KeyStore store = emptyStore();
        for (Certificate ca : certificates(file)) {
            store.setCertificateEntry("ca" + store.size(), ca);
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }

    /** Returns key managers for a certificate chain and its unencrypted key, in PKCS#8 or OpenSSL's RSA or EC format. */
    public static KeyManager[] identity(Path chainFile, Path keyFile) throws IOException, GeneralSecurityException {
        List<Certificate> chain = certificates(chainFile);
        char[] noPassword = {};
        KeyStore store = emptyStore();
        store.setKeyEntry(
                "key", key(keyFile, chain.get(0).getPublicKey()), noPassword, chain.toArray(Certificate[]::new));
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, noPassword);
        return factory.getKeyManagers();
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        return store;
    }

    private static List<Certificate> certificates(Path file) throws IOException, GeneralSecurityException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<Certificate> certificates = new ArrayList<>();
        for (MatchResult block : blocks(file, ".*CERTIFICATE", "certificate")) {
            certificates.add(factory.generateCertificate(new ByteArrayInputStream(content(block))));
        }
        return certificates;
    }

    private static PrivateKey key(Path file, PublicKey publicKey) throws IOException, GeneralSecurityException {
        MatchResult block = blocks(file, "(RSA |EC )?PRIVATE KEY", "unencrypted private key")
                .get(0);
        byte[] pkcs8 = block.group(1).equals("PRIVATE KEY") ? content(block) : toPkcs8(content(block), publicKey);
        return KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
    }

    /** Wraps a key in OpenSSL's format with its algorithm identifier, which is the first element of the public key. */
    private static byte[] toPkcs8(byte[] key, PublicKey publicKey) {
        byte[] info = publicKey.getEncoded();
        int at = 2 + ((info[1] & LONG_LENGTH) == 0 ? 0 : info[1] & (LONG_LENGTH - 1));
        ByteArrayOutputStream fields = new ByteArrayOutputStream();
        fields.writeBytes(element(INTEGER, new byte[1]));
        fields.write(info, at, 2 + (info[at + 1] & (LONG_LENGTH - 1))); // short for RSA and for a named curve
        fields.writeBytes(element(OCTET_STRING, key));
        return element(SEQUENCE, fields.toByteArray());
    }

    private static byte[] element(int tag, byte[] content) {
        ByteArrayOutputStream element = new ByteArrayOutputStream();
        element.write(tag);
        if (content.length > 0xff) {
            element.write(LONG_LENGTH | 2);
            element.write(content.length >> Byte.SIZE);
        } else if (content.length >= LONG_LENGTH) {
            element.write(LONG_LENGTH | 1);
        }
        element.write(content.length);
        element.writeBytes(content);
        return element.toByteArray();
    }

    /** Returns the blocks whose label matches {@code labels}, and throws if there is none. */
    private static List<MatchResult> blocks(Path file, String labels, String what) throws IOException {
        List<MatchResult> blocks = BLOCK.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                .results()
                .filter(block -> block.group(1).matches(labels))
                .toList();
        if (blocks.isEmpty()) {
            throw new IOException(file + " contains no " + what);
        }
        return blocks;
    }

    private static byte[] content(MatchResult block) {
        return Base64.getMimeDecoder().decode(block.group(2));
    }
}
