/** A benchmark of how much a concurrent backup reduces write throughput. */
@NullMarked
package io.quorlite.benchmarks.beside;

import org.jspecify.annotations.NullMarked;
