package io.quorlite.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.testing.JdkSensitive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@JdkSensitive
class TlsIdentityTest {
    @TempDir
    Path folder;

    @BeforeEach
    void writeFiles() throws Exception {
        new TestCa("cluster").writePem(folder, "one");
    }

    @Test
    void presentsItsCertificateAndTrustsOnlyItsCa() throws Exception {
        TlsIdentity identity = load("ca.crt", "one.crt", "one.key");
        String alias = identity.keyManager().chooseEngineServerAlias("EC", null, null);
        X509Certificate[] foreign = {new TestCa("cluster").issue(1).certificate()};

        identity.trustManager().checkClientTrusted(identity.keyManager().getCertificateChain(alias), "EC");
        assertThat(identity.keyManager().getPrivateKey(alias)).isNotNull();
        assertThatThrownBy(() -> identity.trustManager().checkClientTrusted(foreign, "EC"))
                .isInstanceOf(CertificateException.class);
    }

    @Test
    void errorNamesTheFileThatCannotBeLoaded() throws Exception {
        Files.writeString(folder.resolve("bad.key"), "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n");

        assertThatThrownBy(() -> load("missing.crt", "one.crt", "one.key"))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("the CA file", "missing.crt");
        assertThatThrownBy(() -> load("ca.crt", "one.key", "one.crt"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("one.key contains no certificate");
        assertThatThrownBy(() -> load("ca.crt", "one.crt", "bad.key"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("bad.key");
    }

    private TlsIdentity load(String ca, String certificate, String key) throws IOException {
        return TlsIdentity.fromPem(folder.resolve(ca), folder.resolve(certificate), folder.resolve(key));
    }
}
