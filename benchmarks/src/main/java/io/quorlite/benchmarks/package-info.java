/** Benchmarks that run identical workloads against Quorlite and etcd and report the results. */
@NullMarked
package io.quorlite.benchmarks;

import org.jspecify.annotations.NullMarked;
