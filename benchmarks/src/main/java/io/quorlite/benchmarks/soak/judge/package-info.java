/** Leak detection: decides whether a series of samples keeps growing. Pure. */
@NullMarked
package io.quorlite.benchmarks.soak.judge;

import org.jspecify.annotations.NullMarked;
