package io.quorlite.node.internal.cluster.pki;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import org.bouncycastle.asn1.x9.X9ECParameters;
import org.bouncycastle.crypto.ec.CustomNamedCurves;

/** Derives the public key from an elliptic-curve private key. Supports only the curve P-256. */
final class EcPoints {
    private static final X9ECParameters P256 = CustomNamedCurves.getByName("P-256");

    private EcPoints() {}

    /** Derives the public key by multiplying the curve's base point by the private scalar. */
    static PublicKey publicKey(ECPrivateKey key) throws CertificateException {
        if (!key.getParams().getOrder().equals(P256.getN())) {
            throw new CertificateException("a node's private key must use the curve P-256");
        }
        org.bouncycastle.math.ec.ECPoint point =
                P256.getG().multiply(key.getS()).normalize();
        try {
            return KeyFactory.getInstance("EC")
                    .generatePublic(new ECPublicKeySpec(
                            new ECPoint(
                                    point.getAffineXCoord().toBigInteger(),
                                    point.getAffineYCoord().toBigInteger()),
                            key.getParams()));
        } catch (GeneralSecurityException e) {
            throw new CertificateException("cannot derive the public key from the private key", e);
        }
    }
}
