package io.quorlite.testing.gate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class FixedPropertySeedTest {
    private static final List<Long> generated = new ArrayList<>();

    @Test
    void generatesSameValuesInEveryRun() {
        assertThat(run()).hasSize(100).isEqualTo(run());
    }

    private static List<Long> run() {
        generated.clear();
        LauncherFactory.create()
                .execute(LauncherDiscoveryRequestBuilder.request()
                        .selectors(DiscoverySelectors.selectClass(Recording.class))
                        .build());
        return List.copyOf(generated);
    }

    static class Recording {
        @Property(tries = 100)
        void records(@ForAll long value) {
            generated.add(value);
        }
    }
}
