package io.quorlite.etcd.internal.jwt;

import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import javax.crypto.Mac;

/** The JWT signature algorithms, with their RFC 7518 names. */
enum JwtAlgorithm {
    HS256,
    HS384,
    HS512,
    RS256,
    RS384,
    RS512,
    PS256,
    PS384,
    PS512,
    ES256,
    ES384,
    ES512;

    private static final int P521 = 521;

    private final String family = name().substring(0, 2);
    private final int hashBits = Integer.parseInt(name().substring(2));

    /**
     * Returns the algorithm with the given name.
     *
     * @throws IllegalArgumentException if the name is unknown; the message is suitable for users
     */
    static JwtAlgorithm of(String name) {
        for (JwtAlgorithm method : values()) {
            if (method.name().equals(name)) {
                return method;
            }
        }
        throw new IllegalArgumentException(
                "unknown JWT signing method '" + name + "'; use HS, RS, PS or ES with 256, 384 or 512, such as RS256");
    }

    boolean isSymmetric() {
        return family.equals("HS");
    }

    String keyAlgorithm() {
        return family.equals("ES") ? "EC" : "RSA";
    }

    /**
     * Checks that an EC key uses this algorithm's curve.
     *
     * @throws IllegalArgumentException if it uses another curve
     */
    void require(Key key) {
        int curve = hashBits == 512 ? P521 : hashBits;
        if (key instanceof ECKey point && point.getParams().getOrder().bitLength() != curve) {
            throw new IllegalArgumentException(name() + " needs a key on the curve P-" + curve);
        }
    }

    byte[] sign(Key key, byte[] text) throws GeneralSecurityException {
        if (isSymmetric()) {
            return hmac(key, text);
        }
        Signature signature = signature();
        signature.initSign((PrivateKey) key);
        signature.update(text);
        return signature.sign();
    }

    boolean verify(Key key, byte[] text, byte[] signatureBytes) throws GeneralSecurityException {
        if (isSymmetric()) {
            return MessageDigest.isEqual(hmac(key, text), signatureBytes);
        }
        Signature signature = signature();
        signature.initVerify((PublicKey) key);
        signature.update(text);
        return signature.verify(signatureBytes);
    }

    private byte[] hmac(Key key, byte[] text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA" + hashBits);
        mac.init(key);
        return mac.doFinal(text);
    }

    private Signature signature() throws GeneralSecurityException {
        if (family.equals("PS")) {
            Signature signature = Signature.getInstance("RSASSA-PSS");
            String hash = "SHA-" + hashBits;
            signature.setParameter(new PSSParameterSpec(
                    hash,
                    "MGF1",
                    new MGF1ParameterSpec(hash),
                    hashBits / Byte.SIZE,
                    PSSParameterSpec.TRAILER_FIELD_BC));
            return signature;
        }
        return Signature.getInstance("SHA" + hashBits + (family.equals("ES") ? "withECDSAinP1363Format" : "withRSA"));
    }
}
