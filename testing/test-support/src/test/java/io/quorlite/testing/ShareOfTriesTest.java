package io.quorlite.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class ShareOfTriesTest {
    private static final int TRIES = 100;
    private static final AtomicInteger tries = new AtomicInteger();

    @Test
    void hookOnClassLimitsItsProperties() {
        tries.set(0);

        LauncherFactory.create()
                .execute(LauncherDiscoveryRequestBuilder.request()
                        .selectors(DiscoverySelectors.selectClass(Counting.class))
                        .build());

        assertThat(tries).hasValue(Effort.of(TRIES));
    }

    @AddLifecycleHook(ShareOfTries.class)
    static class Counting {
        @Property(tries = TRIES)
        void counts(@ForAll long value) {
            tries.incrementAndGet();
        }
    }
}
