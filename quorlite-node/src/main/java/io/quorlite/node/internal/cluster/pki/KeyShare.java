package io.quorlite.node.internal.cluster.pki;

import io.quorlite.mvcc.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import javax.crypto.KeyAgreement;

/**
 * A key-encryption key, encrypted for one member with ECIES: only the holder of that member's private key can decrypt
 * it. Each instance uses its own ephemeral EC key pair.
 *
 * @param holder the hash of the public key in the member's certificate
 * @param ephemeral the ephemeral public key, in Base64
 * @param sealedKey the key-encryption key as encrypted by {@link EncryptedKey}, in Base64
 */
record KeyShare(String holder, String ephemeral, String sealedKey) {
    private static final String PURPOSE = "key share ";

    static KeyShare of(KeyEncryptionKey secret, PublicKey holder) throws GeneralSecurityException {
        KeyPair pair = LeafCertificates.newKeys();
        byte[] ephemeral = pair.getPublic().getEncoded();
        String name = SpkiPin.of(holder).toString();
        Bytes sealed = EncryptedKey.encrypt(
                deriveKey(pair.getPrivate(), holder, ephemeral),
                secret.text().getBytes(StandardCharsets.US_ASCII),
                PURPOSE + name);
        Base64.Encoder text = Base64.getEncoder();
        return new KeyShare(name, text.encodeToString(ephemeral), text.encodeToString(sealed.unsafeArray()));
    }

    boolean isFor(PublicKey key) {
        return holder.equals(SpkiPin.of(key).toString());
    }

    /**
     * Decrypts the key-encryption key with the member's private key.
     *
     * @throws GeneralSecurityException if the share was encrypted for another key
     */
    KeyEncryptionKey decrypt(PrivateKey own) throws GeneralSecurityException {
        byte[] from = Base64.getDecoder().decode(ephemeral);
        byte[] secret = EncryptedKey.decrypt(
                deriveKey(own, publicKey(from), from),
                Bytes.wrap(Base64.getDecoder().decode(sealedKey)),
                PURPOSE + holder);
        return KeyEncryptionKey.parse(new String(secret, StandardCharsets.US_ASCII));
    }

    static PublicKey publicKey(byte[] encoded) throws GeneralSecurityException {
        return KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(encoded));
    }

    private static KeyEncryptionKey deriveKey(PrivateKey own, PublicKey other, byte[] ephemeral)
            throws GeneralSecurityException {
        KeyAgreement agreement = KeyAgreement.getInstance("ECDH");
        agreement.init(own);
        agreement.doPhase(other, true);
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        digest.update(agreement.generateSecret());
        return KeyEncryptionKey.of(digest.digest(ephemeral));
    }
}
