package io.quorlite.node.internal.cluster.pki;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;

class SelfSignedCertificateTest {
    private static X509Certificate[] chain(String secret) throws IOException {
        X509KeyManager keys = SelfSignedCertificate.ofSecret(secret, "shop-1").keyManager();
        return keys.getCertificateChain(keys.chooseServerAlias("EC", null, null));
    }

    @Test
    void replicaTrustsOnlyReplicasWithItsSecret() throws Exception {
        X509TrustManager trust = SelfSignedCertificate.ofSecret("one", "shop-0").trustManager();

        trust.checkServerTrusted(chain("one"), "ECDHE_ECDSA");
        trust.checkClientTrusted(chain("one"), "EC");
        assertThatThrownBy(() -> trust.checkServerTrusted(chain("two"), "ECDHE_ECDSA"))
                .isInstanceOf(CertificateException.class);
        assertThatThrownBy(() -> trust.checkClientTrusted(chain("two"), "EC")).isInstanceOf(CertificateException.class);
    }
}
