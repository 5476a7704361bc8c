package io.quorlite.etcd.internal.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.impl.BaseJWSProvider;
import com.nimbusds.jose.util.Base64URL;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Signs and verifies tokens with the JDK's Ed25519. Nimbus' own classes for it need a further library. Thread-safe. */
final class EdDsa extends BaseJWSProvider implements JWSSigner, JWSVerifier {
    static final String KEY_ALGORITHM = "Ed25519";

    private final @Nullable PrivateKey signing;
    private final PublicKey verifying;

    EdDsa(@Nullable PrivateKey signing, PublicKey verifying) {
        super(Set.of(JWSAlgorithm.EdDSA));
        this.signing = signing;
        this.verifying = verifying;
    }

    @Override
    public Base64URL sign(JWSHeader header, byte[] input) throws JOSEException {
        try {
            Signature signature = Signature.getInstance(KEY_ALGORITHM);
            signature.initSign(signing);
            signature.update(input);
            return Base64URL.encode(signature.sign());
        } catch (GeneralSecurityException e) {
            throw new JOSEException(String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    public boolean verify(JWSHeader header, byte[] input, Base64URL signed) throws JOSEException {
        try {
            Signature signature = Signature.getInstance(KEY_ALGORITHM);
            signature.initVerify(verifying);
            signature.update(input);
            return header.getCriticalParams() == null && signature.verify(signed.decode());
        } catch (GeneralSecurityException e) {
            throw new JOSEException(String.valueOf(e.getMessage()), e);
        }
    }
}
