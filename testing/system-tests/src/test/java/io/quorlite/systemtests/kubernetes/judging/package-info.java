/**
 * Checkers that compare API servers' lists and watch events with the acknowledged writes. They do no I/O, and are
 * tested without an API server.
 */
@NullMarked
package io.quorlite.systemtests.kubernetes.judging;

import org.jspecify.annotations.NullMarked;
