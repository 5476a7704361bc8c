package io.quorlite.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks test code that checks a safety property: no lost or doubled write, stale read, gap in a watch, diverged
 * replicas, or difference from etcd or SQLite.
 *
 * <p>The build never reruns a test after such a check has failed. The annotation applies to test classes, to test
 * methods, and to helper classes and methods that appear in the stack trace of a failure.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface SafetyVerdict {}
