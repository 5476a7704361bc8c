package io.quorlite.server.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.quorlite.common.internal.TlsContexts;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.tls.TestCa;
import io.quorlite.tls.TlsIdentity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@JdkSensitive
class NativeTlsTest {
    /** Returns the client's session after a handshake, and after any session ticket has arrived. */
    private static SSLSession connect(NativeTls tls, SSLContext client, String protocol) throws Exception {
        SSLEngine engine =
                client.createSSLEngine("localhost", 1); // with an address, the JDK resumes sessions if it can
        engine.setUseClientMode(true);
        engine.setEnabledProtocols(new String[] {protocol});
        SslHandler accepting = Objects.requireNonNull(tls.newHandler(ByteBufAllocator.DEFAULT));
        EmbeddedChannel server = new EmbeddedChannel(accepting);
        EmbeddedChannel dialing = new EmbeddedChannel(new SslHandler(engine));
        try {
            server.writeOutbound(Unpooled.buffer().writeByte(1));
            for (int flight = 0; flight < 4; flight++) {
                move(dialing, server);
                move(server, dialing);
            }
            assertThat(dialing.inboundMessages()).hasSize(1);
            return engine.getSession();
        } finally {
            server.pipeline().close().await(10, TimeUnit.SECONDS);
            dialing.pipeline().close().await(10, TimeUnit.SECONDS);
        }
    }

    private static void move(EmbeddedChannel from, EmbeddedChannel to) {
        while (!from.outboundMessages().isEmpty()) {
            to.writeInbound(from.<Object>readOutbound());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    void verifiesEveryClientAndPresentsARenewedCertificate(String protocol) throws Exception {
        TestCa ca = new TestCa("cluster");
        TestCa.Holder served = new TestCa.Holder(ca.issue(1));
        TestCa.Holder presented = new TestCa.Holder(ca.issue(2));
        NativeTls tls = new NativeTls(ca.identity(served));
        SSLContext client = TlsContexts.create(presented, ca.identity(presented).trustManager());

        for (TestCa.Pair invalid : Arrays.asList(
                null,
                new TestCa("cluster").issue(2),
                ca.issue(2, Instant.EPOCH, Instant.now().minusSeconds(60)))) {
            presented.hold(ca.issue(2));
            connect(tls, client, protocol);
            presented.hold(invalid); // a resumed session would admit the client
            assertThatThrownBy(() -> connect(tls, client, protocol))
                    .hasStackTraceContaining("SSL")
                    .isNotInstanceOf(AssertionError.class);
        }

        TestCa.Pair renewed = ca.issue(1);
        served.hold(renewed);
        presented.hold(ca.issue(2));
        assertThat(connect(tls, client, protocol).getPeerCertificates()).containsExactly(renewed.certificate());
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "AES_128_CBC", "x25519", "EC keySize < 384"})
    void leavesAStricterPolicyToTheJdk(String disabled) throws Exception {
        TestCa ca = new TestCa("cluster");
        TlsIdentity identity = ca.identity(new TestCa.Holder(ca.issue(1)));
        var unused = identity.acceptingEngine(); // the JDK reads its policy once, and must not see the change
        String policy = Security.getProperty("jdk.tls.disabledAlgorithms");
        Security.setProperty("jdk.tls.disabledAlgorithms", policy + ", " + disabled);
        try {
            assertThat(new NativeTls(identity).newHandler(ByteBufAllocator.DEFAULT))
                    .isNull();
        } finally {
            Security.setProperty("jdk.tls.disabledAlgorithms", policy);
        }
    }

    @Test
    void leavesMuslToTheJdk(@TempDir Path directory) throws Exception {
        Path map = directory.resolve("maps");
        String mapping = "7f00-7f10 r-xp 00014000 00:2f 42 /lib/";

        assertThat(NativeTlsPolicy.obstacle(Files.writeString(map, mapping + "libc.so.6")))
                .isNull();
        assertThat(NativeTlsPolicy.obstacle(Files.writeString(map, mapping + "ld-musl-x86_64.so.1")))
                .contains("musl");
    }
}
