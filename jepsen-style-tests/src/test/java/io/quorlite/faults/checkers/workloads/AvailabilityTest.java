package io.quorlite.faults.checkers.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AvailabilityTest {
    private long nanos;
    private final Availability availability = new Availability(3, () -> nanos);

    /** Lets {@code seconds} pass, in each of which {@code nodes} serve a write. */
    private void serve(int seconds, int... nodes) {
        for (int i = 0; i < seconds; i++) {
            nanos += TimeUnit.SECONDS.toNanos(1);
            for (int node : nodes) {
                availability.served(node, Duration.ZERO);
            }
        }
    }

    private List<String> findings() {
        return availability.verdicts().stream()
                .flatMap(verdict -> verdict.findings().stream())
                .toList();
    }

    @Test
    void acceptsElectionAndSlowRecoveryOfImpairedNode() {
        serve(5, 0, 1, 2);
        availability.impairs("kill", List.of(0));
        serve(8);
        assertThat(availability.isDecided()).isFalse();
        serve(20, 1, 2);
        assertThat(availability.isDecided()).isTrue();
        availability.healed("kill");
        serve(20, 1, 2);
        serve(5, 0, 1, 2);

        assertThat(findings()).isEmpty();
    }

    @Test
    void reportsHealthyNodeThatStopsServingLaterInAFault() {
        availability.impairs("hung-disk", List.of(0));
        serve(15, 1, 2);
        serve(11, 2);

        assertThat(findings()).singleElement().asString().contains("[n2]", "no write for 11.0 s", "hung-disk");
    }

    @Test
    void reportsNodeThatDoesNotCatchUpInTime() {
        availability.impairs("bandwidth", List.of(0));
        availability.expectCatchUp(Duration.ofSeconds(20));
        serve(20, 1, 2);
        assertThat(availability.isDecided()).isFalse();
        serve(1, 1, 2);
        assertThat(availability.isDecided()).isTrue();
        availability.healed("bandwidth");

        assertThat(findings()).singleElement().asString().contains("[n1] had still not caught up");
    }

    @Test
    void expectsNothingWithoutASoundQuorum() {
        availability.impairs("kill", List.of(0));
        availability.impairs("pause", List.of(1));
        serve(30);
        availability.healed("pause");
        serve(30);

        assertThat(findings()).isEmpty();
    }

    @Test
    void reportsStatusThatCallsAFailingNodeHealthyOrTheClusterHighlyAvailable() {
        availability.impairs("hung-disk", List.of(0));
        serve(4, 1, 2);
        availability.reported(1, Set.of(0, 1, 2), true); // too early to know
        serve(6, 1, 2);
        availability.reported(1, Set.of(0, 1, 2), false);
        availability.reported(2, Set.of(1, 2), true);
        availability.reported(2, Set.of(1, 2), false);
        serve(5, 1, 2);

        assertThat(findings())
                .satisfiesExactly(
                        first -> assertThat(first).endsWith("status on [n2] said healthy of [n1, n2, n3]"),
                        second -> assertThat(second).endsWith("status on [n3] said HA yes"));
    }

    @Test
    void reportsLastingFalseAlarm() {
        serve(11, 0, 1, 2);
        availability.reported(0, Set.of(0, 1), false);

        assertThat(findings()).singleElement().asString().contains("without any fault");
    }

    @Test
    void acceptsHealthyNodeThatTheHarnessStopsBeforeItsFirstWrite() {
        availability.impairs("members", null);
        serve(20, 1, 2);
        availability.healing(); // 'join' starts a node, which the harness then restarts as its own child
        serve(5, 1, 2);
        availability.reported(2, Set.of(0, 1, 2), true);
        serve(10, 1, 2);
        availability.healed("members");
        serve(5, 1, 2);
        availability.reported(2, Set.of(0, 1, 2), true);
        serve(5, 1, 2);

        assertThat(findings()).singleElement().asString().startsWith("at 40.0 s of load, only [n2, n3] served");
    }
}
