package io.quorlite.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * A test whose outcome can depend on thread scheduling or real timers, such as a test of a cluster or of a process.
 *
 * <p>The regular build reruns such a test once if the test fails outside a {@link SafetyVerdict}. {@code .ci/hunt} runs
 * these tests in a loop, without reruns.
 */
@Tag("real-time")
@net.jqwik.api.Tag("real-time")
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface RealTime {}
