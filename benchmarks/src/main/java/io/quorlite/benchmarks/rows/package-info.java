/**
 * The measurements that make up the rows of the comparison table: workloads on warmed-up servers, and scenarios that
 * start their own servers.
 */
@NullMarked
package io.quorlite.benchmarks.rows;

import org.jspecify.annotations.NullMarked;
