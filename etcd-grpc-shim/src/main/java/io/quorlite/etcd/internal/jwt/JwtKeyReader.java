package io.quorlite.etcd.internal.jwt;

import io.quorlite.common.internal.Pem;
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

/**
 * Reads the keys that sign and verify tokens, and rejects keys of other algorithms. Failures are
 * {@link IllegalArgumentException}s with messages that are suitable for users.
 *
 * @param algorithm EC, RSA or Ed25519
 */
record JwtKeyReader(String algorithm) {
    PrivateKey privateKey(byte[] pem) {
        // translateKey rejects a key of another algorithm
        return read("private", () -> (PrivateKey) factory().translateKey(Pem.privateKey(text(pem))));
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
            Pem.Block block = Pem.blocks(text(pem), "PUBLIC KEY|CERTIFICATE").get(0);
            return publicKey(
                    block.label().equals("CERTIFICATE")
                            ? Certificate.getInstance(block.der()).getSubjectPublicKeyInfo()
                            : SubjectPublicKeyInfo.getInstance(block.der()));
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
