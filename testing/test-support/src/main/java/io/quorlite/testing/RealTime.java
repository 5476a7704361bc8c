package io.quorlite.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a test whose outcome can depend on thread scheduling or real timers, such as a test of a cluster or of a
 * process.
 *
 * <p>The regular build reruns such a test once, unless it failed in a safety check ({@link SafetyVerdict}). The script
 * {@code .ci/hunt}, which searches for rare failures, runs these tests in a loop without reruns.
 */
@Tag("real-time")
@net.jqwik.api.Tag("real-time")
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface RealTime {}
