package io.quorlite.server.internal.tls;

import java.io.IOException;
import java.io.StringReader;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.RSAPrivateKey;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

/** Finds blocks in PEM text, and decodes private keys. Malformed content can also cause a {@link RuntimeException}. */
public final class PemBlocks {
    private PemBlocks() {}

    /** Returns the first private key in PKCS#8 or in a traditional OpenSSL format, or empty if there is no unencrypted key. */
    public static Optional<PrivateKey> privateKey(String pem) throws IOException, GeneralSecurityException {
        PemObject block =
                find(pem, "PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY").orElse(null);
        if (block == null || !block.getHeaders().isEmpty()) { // only an encrypted key has headers
            return Optional.empty();
        }
        PrivateKeyInfo key = toPkcs8(block);
        ASN1ObjectIdentifier oid = key.getPrivateKeyAlgorithm().getAlgorithm();
        // The JDK's EC key factory must be requested by name; the other factories can be requested by OID.
        String algorithm = oid.equals(X9ObjectIdentifiers.id_ecPublicKey) ? "EC" : oid.getId();
        return Optional.of(
                KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(key.getEncoded())));
    }

    private static PrivateKeyInfo toPkcs8(PemObject block) throws IOException {
        return switch (block.getType()) {
            case "RSA PRIVATE KEY" ->
                new PrivateKeyInfo(
                        new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE),
                        RSAPrivateKey.getInstance(block.getContent()));
            case "EC PRIVATE KEY" -> {
                ECPrivateKey key = ECPrivateKey.getInstance(block.getContent());
                yield new PrivateKeyInfo(
                        new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, key.getParametersObject()), key);
            }
            default -> PrivateKeyInfo.getInstance(block.getContent());
        };
    }

    /** Returns the first block of one of the types. Skips others, such as the curve parameters that OpenSSL writes before a key. */
    public static Optional<PemObject> find(String pem, String... types) throws IOException {
        try (PemReader reader = new PemReader(new StringReader(pem))) {
            for (PemObject block = reader.readPemObject(); block != null; block = reader.readPemObject()) {
                if (List.of(types).contains(block.getType())) {
                    return Optional.of(block);
                }
            }
        }
        return Optional.empty();
    }
}
