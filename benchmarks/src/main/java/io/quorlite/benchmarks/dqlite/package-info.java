/** A minimal dqlite client and cluster launcher for comparison benchmarks. */
@NullMarked
package io.quorlite.benchmarks.dqlite;

import org.jspecify.annotations.NullMarked;
