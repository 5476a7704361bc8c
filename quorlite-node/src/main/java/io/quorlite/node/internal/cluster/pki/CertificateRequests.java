package io.quorlite.node.internal.cluster.pki;

import java.io.IOException;
import java.security.InvalidKeyException;
import java.security.KeyPair;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.interfaces.ECKey;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;

/**
 * Creates and verifies PKCS#10 certificate signing requests, with which a node proves that it holds a private key
 * without revealing it. Only the public key is taken from a request; the issuer decides the rest of the certificate.
 */
public final class CertificateRequests {
    private static final int BYTES_MAX = 8 << 10;
    private static final int EC_BITS = 256;

    private CertificateRequests() {}

    /** Returns a DER-encoded request signed with {@code keys}. */
    public static byte[] create(KeyPair keys, String name) throws CertificateException {
        try {
            return new JcaPKCS10CertificationRequestBuilder(
                            new X500NameBuilder(BCStyle.INSTANCE)
                                    .addRDN(BCStyle.CN, name)
                                    .build(),
                            keys.getPublic())
                    .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()))
                    .getEncoded();
        } catch (OperatorCreationException | IOException e) {
            throw new CertificateException("cannot create the certificate signing request", e);
        }
    }

    /**
     * Verifies a request's self-signature and returns its public key.
     *
     * @throws CertificateException if the request is malformed, is not signed by its own key, or the key is not a
     *     256-bit EC key
     */
    public static PublicKey verifiedKey(byte[] request) throws CertificateException {
        if (request.length > BYTES_MAX) {
            throw new CertificateException(
                    "the certificate signing request has " + request.length + " bytes; the limit is " + BYTES_MAX);
        }
        try {
            JcaPKCS10CertificationRequest parsed = new JcaPKCS10CertificationRequest(request);
            PublicKey key = parsed.getPublicKey();
            if (!(key instanceof ECKey ec) || ec.getParams().getOrder().bitLength() != EC_BITS) {
                throw new CertificateException(
                        "the key in the certificate signing request is not a " + EC_BITS + "-bit EC key");
            }
            if (!parsed.isSignatureValid(new JcaContentVerifierProviderBuilder().build(key))) {
                throw new CertificateException("the certificate signing request has an invalid signature");
            }
            return key;
        } catch (IOException
                | InvalidKeyException
                | NoSuchAlgorithmException
                | OperatorCreationException
                | PKCSException
                | IllegalArgumentException e) {
            throw new CertificateException("the certificate signing request is malformed", e);
        }
    }
}
