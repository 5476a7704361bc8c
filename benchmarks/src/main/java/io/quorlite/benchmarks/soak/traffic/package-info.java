/** Generates the etcd traffic of a small Kubernetes cluster's API servers and checks every response for correctness. */
@NullMarked
package io.quorlite.benchmarks.soak.traffic;

import org.jspecify.annotations.NullMarked;
