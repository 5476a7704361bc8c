package io.quorlite.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a long variant of a test that searches for rare failures. Only the script {@code .ci/hunt} and {@code ./mvnw
 * verify -Phunt} run it.
 */
@Tag("hunt")
@net.jqwik.api.Tag("hunt")
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface Hunt {}
