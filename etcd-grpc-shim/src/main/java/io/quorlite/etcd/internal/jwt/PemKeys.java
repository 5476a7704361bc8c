package io.quorlite.etcd.internal.jwt;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.List;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.RSAPrivateKey;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.Certificate;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.params.RSAKeyParameters;
import org.bouncycastle.crypto.params.RSAPrivateCrtKeyParameters;
import org.bouncycastle.crypto.util.PrivateKeyFactory;
import org.bouncycastle.crypto.util.PrivateKeyInfoFactory;
import org.bouncycastle.crypto.util.SubjectPublicKeyInfoFactory;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

/**
 * Reads unencrypted PEM keys of one algorithm, in PKCS#8 or OpenSSL's traditional formats. Failures are
 * {@link IllegalArgumentException}s with messages that are suitable for users.
 *
 * @param algorithm EC or RSA
 */
record PemKeys(String algorithm) {
    PrivateKey privateKey(byte[] pem) {
        return read(
                "private",
                () -> factory()
                        .generatePrivate(
                                new PKCS8EncodedKeySpec(PrivateKeyInfoFactory.createPrivateKeyInfo(parameters(pem))
                                        .getEncoded())));
    }

    /** Derives the public key from a PEM private key. */
    PublicKey publicKeyOf(byte[] pem) {
        return read(
                "private",
                () -> publicKey(
                        SubjectPublicKeyInfoFactory.createSubjectPublicKeyInfo(publicParameters(parameters(pem)))));
    }

    /** Reads a public key from a PEM public key or certificate. */
    PublicKey publicKey(byte[] pem) {
        return read("public", () -> {
            PemObject object = find(pem, "PUBLIC KEY", "CERTIFICATE");
            return publicKey(
                    object.getType().equals("CERTIFICATE")
                            ? Certificate.getInstance(object.getContent()).getSubjectPublicKeyInfo()
                            : SubjectPublicKeyInfo.getInstance(object.getContent()));
        });
    }

    private PublicKey publicKey(SubjectPublicKeyInfo info) throws IOException, GeneralSecurityException {
        return factory().generatePublic(new X509EncodedKeySpec(info.getEncoded()));
    }

    private KeyFactory factory() throws GeneralSecurityException {
        return KeyFactory.getInstance(algorithm);
    }

    private static AsymmetricKeyParameter parameters(byte[] pem) throws IOException {
        PemObject object = find(pem, "PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY");
        byte[] content = object.getContent();
        return PrivateKeyFactory.createKey(
                switch (object.getType()) {
                    case "RSA PRIVATE KEY" ->
                        info(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE, RSAPrivateKey.getInstance(content));
                    case "EC PRIVATE KEY" -> {
                        ECPrivateKey key = ECPrivateKey.getInstance(content);
                        yield info(X9ObjectIdentifiers.id_ecPublicKey, key.getParametersObject(), key);
                    }
                    default -> PrivateKeyInfo.getInstance(content);
                });
    }

    private static PrivateKeyInfo info(ASN1ObjectIdentifier algorithm, ASN1Encodable parameters, ASN1Encodable key)
            throws IOException {
        return new PrivateKeyInfo(new AlgorithmIdentifier(algorithm, parameters), key);
    }

    private static AsymmetricKeyParameter publicParameters(AsymmetricKeyParameter privateKey) {
        if (privateKey instanceof RSAPrivateCrtKeyParameters key) {
            return new RSAKeyParameters(false, key.getModulus(), key.getPublicExponent());
        }
        if (privateKey instanceof ECPrivateKeyParameters key) {
            return new ECPublicKeyParameters(key.getParameters().getG().multiply(key.getD()), key.getParameters());
        }
        throw new IllegalArgumentException("the key is neither an RSA nor an EC key");
    }

    /**
     * Returns the first PEM object of one of the given types. Skips others, such as the curve parameters that OpenSSL
     * writes before a key.
     */
    private static PemObject find(byte[] pem, String... types) throws IOException {
        try (PemReader reader =
                new PemReader(new InputStreamReader(new ByteArrayInputStream(pem), StandardCharsets.UTF_8))) {
            for (PemObject object = reader.readPemObject(); object != null; object = reader.readPemObject()) {
                if (List.of(types).contains(object.getType())) {
                    return object;
                }
            }
        }
        throw new IOException("no PEM block of the expected type was found");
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
