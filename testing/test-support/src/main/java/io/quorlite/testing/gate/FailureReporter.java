package io.quorlite.testing.gate;

import io.quorlite.testing.Seeds;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.reflect.AnnotatedElement;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * The listener that captures the output of each test class, and prints the output only if a test fails.
 *
 * <p>Each failure also gets a file in {@code target/test-failures}, whose first line starts with {@code RERUN} or
 * {@code FAILED}. {@code .ci/run} and {@code .ci/hunt} build their summaries from these lines.
 * {@code -Dtest.output=all} turns the capture off.
 */
public final class FailureReporter implements TestExecutionListener {
    private static final int OUTPUT_BYTES_MAX = 256 << 10;
    private static final boolean RERUNS = Integer.getInteger("test.reruns", 0) > 0;
    private static final Set<UniqueId> failedBefore = ConcurrentHashMap.newKeySet();

    /**
     * The replacement for standard output and standard error. Loggers keep a reference to it, so a JVM has only one.
     */
    private static final class Capture {
        static final PrintStream CONSOLE = System.out;
        static final OutputTail OUTPUT = new OutputTail(OUTPUT_BYTES_MAX);
        static final PrintStream STREAM = new PrintStream(OUTPUT, false, StandardCharsets.UTF_8);
    }

    private final Path folder;
    private final boolean reruns;
    private final Consumer<String> console;
    private @Nullable TestPlan plan;

    public FailureReporter() {
        this(Path.of("target", "test-failures"), RERUNS, Capture.CONSOLE::print);
    }

    FailureReporter(Path folder, boolean reruns, Consumer<String> console) {
        this.folder = folder;
        this.reruns = reruns;
        this.console = console;
    }

    @Override
    public void testPlanExecutionStarted(TestPlan started) {
        plan = started;
        if (!"all".equals(System.getProperty("test.output"))) {
            System.setOut(Capture.STREAM);
            System.setErr(Capture.STREAM);
        }
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (test.getSource().orElse(null) instanceof ClassSource) {
            Capture.OUTPUT.drain();
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (result.getStatus() != TestExecutionResult.Status.FAILED) {
            return;
        }
        Throwable failure = result.getThrowable().orElseGet(AssertionError::new);
        UniqueId id = test.getUniqueIdObject();
        boolean rerun = false;
        try {
            rerun = reruns && failedBefore.add(id) && RerunPolicy.allowsRerun(codeOf(test), failure);
        } finally {
            // JUnit ignores exceptions from listeners, so forbid the rerun here even if RerunPolicy threw.
            if (!rerun) {
                RerunFilter.forbidRerun(id);
            }
            report(rerun ? "RERUN" : "FAILED", nameOf(test), failure);
        }
    }

    private void report(String outcome, String name, Throwable failure) {
        String heading = "%s %s (seed %d, JDK %d)"
                .formatted(outcome, name, Seeds.first(), Runtime.version().feature());
        StringWriter trace = new StringWriter();
        failure.printStackTrace(new PrintWriter(trace));
        String output = Capture.OUTPUT.drain();
        try {
            Path log = Files.createTempFile(Files.createDirectories(folder), name.replace('#', '.') + "-", ".log");
            Files.write(log, (heading + "\n" + trace + "\n" + output).getBytes(StandardCharsets.UTF_8));
            console.accept(output + heading + "; log in " + log.toAbsolutePath() + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(heading + "\n" + output, e);
        }
    }

    /** Returns the test's name in the form that {@code -Dtest} takes, such as {@code SomeTest#method}. */
    private String nameOf(TestIdentifier test) {
        for (TestSource source : sourcesOf(test)) {
            if (source instanceof MethodSource method) {
                return method.getJavaClass().getSimpleName() + "#" + method.getMethodName();
            }
            if (source instanceof ClassSource type) {
                return type.getJavaClass().getSimpleName();
            }
        }
        return test.getUniqueIdObject().getEngineId().orElse("unknown");
    }

    private List<AnnotatedElement> codeOf(TestIdentifier test) {
        List<AnnotatedElement> code = new ArrayList<>();
        for (TestSource source : sourcesOf(test)) {
            if (source instanceof MethodSource method) {
                code.add(method.getJavaMethod());
                code.add(method.getJavaMethod().getDeclaringClass()); // the test may be inherited
            } else if (source instanceof ClassSource type) {
                code.add(type.getJavaClass());
            }
        }
        return code;
    }

    /** Returns the sources of the test and of its containers, innermost first. */
    private List<TestSource> sourcesOf(TestIdentifier test) {
        List<TestSource> sources = new ArrayList<>();
        for (TestIdentifier each = test;
                each != null;
                each = plan == null ? null : plan.getParent(each).orElse(null)) {
            each.getSource().ifPresent(sources::add);
        }
        return sources;
    }
}
