/**
 * Extensions that JUnit and jqwik load through {@code META-INF/services}: they make random seeds deterministic, print a
 * test's log only if the test fails, and decide which failed tests Surefire may rerun. The package is named after the
 * <em>gate</em>, the checks that every change must pass: {@code ./mvnw verify} and {@code .ci/run}.
 */
@NullMarked
package io.quorlite.testing.gate;

import org.jspecify.annotations.NullMarked;
