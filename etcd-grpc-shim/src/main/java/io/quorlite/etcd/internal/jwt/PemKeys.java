package io.quorlite.etcd.internal.jwt;

import io.quorlite.server.internal.tls.PemBlocks;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import org.bouncycastle.asn1.x509.Certificate;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.params.RSAKeyParameters;
import org.bouncycastle.crypto.params.RSAPrivateCrtKeyParameters;
import org.bouncycastle.crypto.util.PrivateKeyFactory;
import org.bouncycastle.crypto.util.SubjectPublicKeyInfoFactory;
import org.bouncycastle.util.io.pem.PemObject;

/**
 * Reads unencrypted PEM keys of one algorithm, in PKCS#8 or OpenSSL's traditional formats. Failures are
 * {@link IllegalArgumentException}s with messages that are suitable for users.
 *
 * @param algorithm EC, RSA or Ed25519
 */
record PemKeys(String algorithm) {
    PrivateKey privateKey(byte[] pem) {
        // translateKey rejects a key of another algorithm
        return read("private", () -> (PrivateKey)
                factory().translateKey(PemBlocks.privateKey(text(pem)).orElseThrow()));
    }

    /** Derives the public key from a PEM private key. */
    PublicKey publicKeyOf(byte[] pem) {
        return read(
                "private",
                () -> publicKey(SubjectPublicKeyInfoFactory.createSubjectPublicKeyInfo(publicParameters(
                        PrivateKeyFactory.createKey(privateKey(pem).getEncoded())))));
    }

    /** Reads a public key from a PEM public key or certificate. */
    PublicKey publicKey(byte[] pem) {
        return read("public", () -> {
            PemObject object =
                    PemBlocks.find(text(pem), "PUBLIC KEY", "CERTIFICATE").orElseThrow();
            return publicKey(
                    object.getType().equals("CERTIFICATE")
                            ? Certificate.getInstance(object.getContent()).getSubjectPublicKeyInfo()
                            : SubjectPublicKeyInfo.getInstance(object.getContent()));
        });
    }

    private PublicKey publicKey(SubjectPublicKeyInfo info) throws IOException, GeneralSecurityException {
        return factory().generatePublic(new X509EncodedKeySpec(info.getEncoded()));
    }

    private static String text(byte[] pem) {
        return new String(pem, StandardCharsets.UTF_8);
    }

    private KeyFactory factory() throws GeneralSecurityException {
        return KeyFactory.getInstance(algorithm);
    }

    private static AsymmetricKeyParameter publicParameters(AsymmetricKeyParameter privateKey) {
        if (privateKey instanceof RSAPrivateCrtKeyParameters key) {
            return new RSAKeyParameters(false, key.getModulus(), key.getPublicExponent());
        }
        if (privateKey instanceof ECPrivateKeyParameters key) {
            return new ECPublicKeyParameters(key.getParameters().getG().multiply(key.getD()), key.getParameters());
        }
        if (privateKey instanceof Ed25519PrivateKeyParameters key) {
            return key.generatePublicKey();
        }
        throw new IllegalArgumentException("the key is not an RSA, EC or Ed25519 key");
    }

    private interface Reading<T> {
        T read() throws IOException, GeneralSecurityException;
    }

    private <T> T read(String which, Reading<T> reading) {
        try {
            return reading.read();
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            throw new IllegalArgumentException(
                    "the key file contains no readable, unencrypted " + which + " " + algorithm + " key in PEM format",
                    e);
        }
    }
}
