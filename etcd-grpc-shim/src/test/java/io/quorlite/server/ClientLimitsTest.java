package io.quorlite.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.server.internal.loop.DedicatedLoops;
import io.quorlite.server.internal.metrics.Descriptors;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

class ClientLimitsTest {
    private static final long GIB = 1L << 30;

    @Test
    void connectionLimitReservesFileDescriptorsForStore() {
        assertThat(connections(310, 100)).isEqualTo(60);
        assertThat(connections(1_024, 100)).isEqualTo(774);
        assertThat(connections(200, 190)).isEqualTo(ClientLimits.CONNECTIONS_MIN);
    }

    private static int connections(long descriptors, long open) {
        return ClientLimits.of(GIB, GIB, new Descriptors(descriptors, open)).connectionsMax();
    }

    @Test
    void derivesLimitsFromMemoryIfDescriptorsAreUnlimited() {
        Descriptors unlimited = new Descriptors(Long.MAX_VALUE, 0);

        ClientLimits usual = ClientLimits.of(GIB, GIB, unlimited);
        assertThat(usual).isEqualTo(new ClientLimits(8_192, 32_768, 500L << 20, GIB / 8));

        ClientLimits small = ClientLimits.of(GIB / 4, GIB / 8, unlimited);
        assertThat(small).isEqualTo(new ClientLimits(2_048, 8_192, GIB / 16, GIB / 32));
    }

    @Test
    void parsesDescriptorLimitsFromProcfs() {
        assertThat(Descriptors.softLimit(
                        "Max open files            1024                 524288               files     "))
                .isEqualTo(1_024);
        assertThat(Descriptors.softLimit(
                        "Max open files            unlimited            unlimited            files     "))
                .isEqualTo(Long.MAX_VALUE);
        Assumptions.assumeTrue(Files.exists(Path.of("/proc/self/limits")), "needs Linux");
        Descriptors now = Descriptors.ofThisProcess();
        assertThat(now.open()).isPositive().isLessThan(now.max());
    }

    @Test
    void largeHeapLeavesDescriptorsForDedicatedLoops() {
        Descriptors descriptors = new Descriptors(20_000, 100);
        int connections = ClientLimits.of(8 * GIB, 8 * GIB, descriptors).connectionsMax();
        assertThat(DedicatedLoops.limit(descriptors, connections)).isEqualTo(128);
    }
}
