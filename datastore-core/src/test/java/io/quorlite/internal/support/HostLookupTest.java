package io.quorlite.internal.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultEventExecutor;
import io.quorlite.testing.JdkSensitive;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@JdkSensitive
class HostLookupTest {
    private final DefaultEventExecutor loop = new DefaultEventExecutor();
    private final Queue<Runnable> lookups = new ConcurrentLinkedQueue<>();
    private volatile boolean failing;
    private final HostLookup lookup = new HostLookup(loop, lookups::add, host -> {
        if (failing) {
            throw new UnknownHostException(host);
        }
        return InetAddress.getLoopbackAddress();
    });

    @AfterEach
    void stop() {
        var unused = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    private CompletableFuture<InetAddress> resolve(String host) throws Exception {
        return loop.submit(() -> lookup.resolve(host)).get();
    }

    @Test
    void usesLastAddressWhileDnsStallsOrFails() throws Exception {
        CompletableFuture<InetAddress> first = resolve("n1");
        lookups.remove().run();
        InetAddress address = first.get();

        assertThat(resolve("n1").get()).isEqualTo(address);
        assertThat(resolve("n1").get()).isEqualTo(address);
        assertThat(lookups).as("the stalled lookups").hasSize(1);

        failing = true;
        CompletableFuture<InetAddress> failed = resolve("n1");
        lookups.remove().run();
        assertThat(failed.get()).isEqualTo(address);

        CompletableFuture<InetAddress> renamed = resolve("n2");
        lookups.remove().run();
        assertThatThrownBy(renamed::get).hasMessageContaining("cannot resolve the peer's host name: n2");
    }
}
