package io.quorlite.testing;

import com.tngtech.archunit.junit.ArchTag;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks an expensive test that runs on only one JDK: the build skips it when {@code -Dsecond.jdk} repeats the tests on
 * another JDK.
 */
@Tag("single-jdk")
@ArchTag("single-jdk")
@net.jqwik.api.Tag("single-jdk")
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface SingleJdk {}
