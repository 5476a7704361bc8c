package io.quorlite.server.internal.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.common.internal.Pem;
import io.quorlite.testing.Full;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.TestKeys;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.interfaces.ECPrivateKey;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code JwtKeyTest} covers OpenSSL's traditional key formats. */
@JdkSensitive
class PemTest {
    private static String block(String type, String headers, byte[] content) {
        return "-----BEGIN " + type + "-----\n" + headers
                + Base64.getMimeEncoder().encodeToString(content) + "\n-----END " + type + "-----\n";
    }

    @ParameterizedTest
    @ValueSource(strings = {"EC", "RSA", "RSASSA-PSS", "Ed25519"})
    @Full
    void readsAPkcs8KeyAfterOtherBlocks(String algorithm) throws Exception {
        PrivateKey key = TestKeys.of(algorithm).getPrivate();

        assertThat(Pem.privateKey(
                        block("EC PARAMETERS", "", new byte[] {5, 0}) + block("PRIVATE KEY", "", key.getEncoded())))
                .isEqualTo(key);
    }

    @Test
    void rejectsAnEncryptedKey() {
        for (String pem : List.of(
                block("ENCRYPTED PRIVATE KEY", "", new byte[16]),
                block("RSA PRIVATE KEY", "Proc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\n", new byte[16]))) {
            assertThatThrownBy(() -> Pem.privateKey(pem)).hasMessageContaining("password-protected");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {256, 384, 521})
    void readsAnOpenSslEcKeyUnlessItIsTruncated(int bits) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(bits);
        KeyPair pair = generator.generateKeyPair();
        ECPrivateKey key = (ECPrivateKey) pair.getPrivate();
        SubjectPublicKeyInfo info =
                SubjectPublicKeyInfo.getInstance(pair.getPublic().getEncoded());
        byte[] der = new org.bouncycastle.asn1.sec.ECPrivateKey(
                        bits,
                        key.getS(),
                        info.getPublicKeyData(),
                        info.getAlgorithm().getParameters())
                .getEncoded();

        ECPrivateKey read = (ECPrivateKey) Pem.privateKey(block("EC PRIVATE KEY", "", der));

        assertThat(read.getS()).isEqualTo(key.getS());
        assertThat(read.getParams().getCurve()).isEqualTo(key.getParams().getCurve());
        for (int length = 0; length < der.length; length++) {
            String pem = block("EC PRIVATE KEY", "", Arrays.copyOf(der, length));
            assertThatThrownBy(() -> Pem.privateKey(pem)).isInstanceOf(CertificateException.class);
        }
    }
}
