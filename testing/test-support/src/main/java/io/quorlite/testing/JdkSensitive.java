package io.quorlite.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a test of behaviour that can differ between JDKs: TLS and cryptography, reflection, native code, modules,
 * threads, file and socket I/O, or number formats. {@code -Dsecond.jdk} repeats only these tests on another JDK.
 */
@Tag("jdk-sensitive")
@net.jqwik.api.Tag("jdk-sensitive")
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface JdkSensitive {}
