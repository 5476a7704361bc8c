package io.quorlite.node.internal.cluster.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import org.junit.jupiter.api.Test;

final class KeyShareTest {
    private final KeyEncryptionKey secret = KeyEncryptionKey.generate();
    private final KeyPair holder = LeafCertificates.newKeys();
    private final KeyPair another = LeafCertificates.newKeys();

    @Test
    void onlyHolderCanDecryptShare() throws GeneralSecurityException {
        KeyShare share = KeyShare.of(secret, holder.getPublic());

        assertThat(share.decrypt(holder.getPrivate())).isEqualTo(secret);
        assertThatThrownBy(() -> share.decrypt(another.getPrivate())).isInstanceOf(GeneralSecurityException.class);
        assertThat(share.isFor(holder.getPublic())).isTrue();
        assertThat(share.isFor(another.getPublic())).isFalse();
        assertThat(share.toString()).doesNotContain(secret.text());
    }
}
