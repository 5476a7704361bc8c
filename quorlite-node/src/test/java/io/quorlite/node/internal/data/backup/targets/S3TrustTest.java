package io.quorlite.node.internal.data.backup.targets;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.common.internal.Pem;
import io.quorlite.node.internal.cluster.pki.TestPki;
import io.quorlite.testing.JdkSensitive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@JdkSensitive
class S3TrustTest {
    private final X509Certificate ca = new TestPki().ca.certificate();
    private final String other = Pem.of(List.of(new TestPki().ca.certificate()));

    @TempDir
    Path folder;

    @Test
    void skipsCertificatesThatCannotBeParsed() throws IOException {
        assertThat(trustedAfter("-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
                        + "-----BEGIN CERTIFICATE-----\nA\n-----END CERTIFICATE-----\n"))
                .containsExactly(ca);
    }

    /** Such a block of OpenSSL may state that the CA must not be trusted. */
    @Test
    void skipsCertificatesWithTrustSettings() throws IOException {
        assertThat(trustedAfter(other.replace("CERTIFICATE", "TRUSTED CERTIFICATE")))
                .containsExactly(ca);
    }

    @Test
    void skipsCertificatesThatAreCommentedOut() throws IOException {
        assertThat(trustedAfter(other.replaceAll("(?m)^", "# "))).containsExactly(ca);
    }

    /** Returns the trusted CAs of a file that has {@code text} before a valid certificate. */
    private X509Certificate[] trustedAfter(String text) throws IOException {
        Path file = Files.writeString(folder.resolve("ca.pem"), text + Pem.of(List.of(ca)));
        return ((X509TrustManager) S3Trust.only(file)).getAcceptedIssuers();
    }
}
