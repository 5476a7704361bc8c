package io.quorlite.server.internal.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.TestKeys;
import java.security.PrivateKey;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code JwtKeyTest} covers OpenSSL's traditional key formats. */
@JdkSensitive
class PemBlocksTest {
    private static String block(String type, String headers, byte[] content) {
        return "-----BEGIN " + type + "-----\n" + headers
                + Base64.getMimeEncoder().encodeToString(content) + "\n-----END " + type + "-----\n";
    }

    @ParameterizedTest
    @ValueSource(strings = {"EC", "RSA", "RSASSA-PSS", "Ed25519"})
    void readsAPkcs8KeyAfterOtherBlocks(String algorithm) throws Exception {
        PrivateKey key = TestKeys.of(algorithm).getPrivate();

        assertThat(PemBlocks.privateKey(
                        block("EC PARAMETERS", "", new byte[] {5, 0}) + block("PRIVATE KEY", "", key.getEncoded())))
                .contains(key);
    }

    @Test
    void findsNoKeyIfItIsEncrypted() throws Exception {
        assertThat(PemBlocks.privateKey(block("ENCRYPTED PRIVATE KEY", "", new byte[16])))
                .isEmpty();
        assertThat(PemBlocks.privateKey(
                        block("RSA PRIVATE KEY", "Proc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\n", new byte[16])))
                .isEmpty();
    }
}
