package io.quorlite.testing.gate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.junit.jupiter.api.Assertions.fail;

import io.quorlite.testing.InconclusiveError;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs failing tests and then selects the failures again by their ids, as Surefire's rerun does. */
class RerunTest {
    @TempDir
    Path logs;

    @ParameterizedTest
    @ValueSource(
            classes = {
                TimingAssertion.class,
                PortTakenBeforeVerdict.class,
                ElectionBeforeVerdict.class,
                InconclusiveVerdict.class
            })
    void rerunsRealTimeTestOnce(Class<?> failing) throws IOException {
        assertThat(failuresInThreeRuns(failing)).isEqualTo(2);
        assertThat(logs()).extracting(log -> log.split(" ", 2)[0]).containsExactlyInAnyOrder("RERUN", "FAILED");
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                Deterministic.class,
                VerdictInClass.class,
                VerdictInMethod.class,
                VerdictInHelperOnOtherThread.class,
                VerdictSuppressed.class,
                VerdictCausedByTransientError.class,
                VerdictAfterInconclusiveError.class,
                CorruptionInVerdict.class,
                VerdictInSetup.class,
                VerdictInInvocation.class,
                VerdictInProperty.class
            })
    void neverRerunsSafetyVerdictOrDeterministicTest(Class<?> failing) throws IOException {
        assertThat(failuresInThreeRuns(failing)).isEqualTo(1);
        assertThat(logs()).singleElement().asString().startsWith("FAILED " + failing.getSimpleName());
    }

    @Test
    void keepsOutputAndStackTraceOfFailure() throws IOException {
        failuresInThreeRuns(Noisy.class);

        assertThat(logs())
                .singleElement()
                .asString()
                .startsWith("FAILED Noisy#fails (seed ")
                .contains("the assertion's message", "a line of the log");
    }

    private int failuresInThreeRuns(Class<?> failing) {
        Launcher launcher = LauncherFactory.create(LauncherConfig.builder()
                .enableTestExecutionListenerAutoRegistration(false)
                .addTestExecutionListeners(new FailureReporter(logs, true, discarded -> {}))
                .build());
        LauncherDiscoveryRequestBuilder request =
                LauncherDiscoveryRequestBuilder.request().selectors(DiscoverySelectors.selectClass(failing));
        int failures = 0;
        for (int run = 0; run < 3; run++) {
            SummaryGeneratingListener listener = new SummaryGeneratingListener();
            launcher.execute(request.build(), listener);
            failures += listener.getSummary().getFailures().size();
            request = LauncherDiscoveryRequestBuilder.request()
                    .selectors(listener.getSummary().getFailures().stream()
                            .map(failure -> DiscoverySelectors.selectUniqueId(
                                    failure.getTestIdentifier().getUniqueId()))
                            .toList());
        }
        return failures;
    }

    private List<String> logs() throws IOException {
        try (Stream<Path> files = Files.list(logs)) {
            return files.map(file -> contentOf(file.toFile())).toList();
        }
    }

    @SafetyVerdict
    private static void compareReplicas() {
        CompletableFuture.runAsync(() -> fail("diverged")).join();
    }

    // Surefire does not run the nested classes below.

    @RealTime
    static class TimingAssertion {
        @Test
        void fails() {
            fail("no leader yet");
        }
    }

    @RealTime
    @SafetyVerdict
    static class PortTakenBeforeVerdict {
        @Test
        void fails() throws IOException {
            throw new IOException("bind(..) failed with error(-98): Address already in use");
        }
    }

    /** An exception with a kind, like the product's exceptions. */
    public static final class Rejected extends Exception {
        public Rejected(String kind) {
            super(kind);
        }

        public String kind() {
            return String.valueOf(getMessage());
        }
    }

    @RealTime
    @SafetyVerdict
    static class ElectionBeforeVerdict {
        @Test
        void fails() {
            CompletableFuture.failedFuture(new Rejected("NOT_LEADER")).join();
        }
    }

    @RealTime
    @SafetyVerdict
    static class CorruptionInVerdict {
        @Test
        void fails() {
            CompletableFuture.failedFuture(new Rejected("CORRUPT")).join();
        }
    }

    @RealTime
    @SafetyVerdict
    static class InconclusiveVerdict {
        @Test
        void fails() {
            throw new InconclusiveError("the node did not respond");
        }
    }

    @RealTime
    static class VerdictAfterInconclusiveError {
        @Test
        void fails() throws Exception {
            try (AutoCloseable cluster = RerunTest::compareReplicas) {
                throw new InconclusiveError("the node did not respond");
            }
        }
    }

    static class Deterministic {
        @Test
        void fails() {
            fail("wrong");
        }
    }

    static class Noisy {
        @Test
        void fails() {
            System.err.println("a line of the log");
            fail("the assertion's message");
        }
    }

    @RealTime
    @SafetyVerdict
    static class VerdictInClass {
        @Test
        void fails() {
            fail("lost write");
        }
    }

    @RealTime
    static class VerdictInMethod {
        @Test
        @SafetyVerdict
        void fails() {
            fail("stale read");
        }
    }

    @RealTime
    static class VerdictInHelperOnOtherThread {
        @Test
        void fails() {
            CompletableFuture.runAsync(RerunTest::compareReplicas).join();
        }
    }

    @RealTime
    static class VerdictSuppressed {
        @Test
        void fails() throws Exception {
            try (AutoCloseable cluster = RerunTest::compareReplicas) {
                fail("no leader yet");
            }
        }
    }

    @RealTime
    @SafetyVerdict
    static class VerdictCausedByTransientError {
        @Test
        void fails() {
            fail("gap in a watch", new BindException("Address already in use"));
        }
    }

    @RealTime
    static class VerdictInSetup {
        @BeforeAll
        static void start() {
            compareReplicas();
        }

        @Test
        void neverRuns() {
            fail("the setup has failed");
        }
    }

    @RealTime
    @SafetyVerdict
    static class VerdictInInvocation {
        @ParameterizedTest
        @ValueSource(ints = {1, 2})
        void fails(int writes) {
            assertThat(writes).isOne();
        }
    }

    static class VerdictInProperty {
        @Property
        boolean fails(@ForAll int value) {
            return false;
        }
    }
}
