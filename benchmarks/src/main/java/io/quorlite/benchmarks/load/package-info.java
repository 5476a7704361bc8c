/**
 * Load generators and their results. Quorlite and etcd receive the same raw asynchronous gRPC calls over several
 * connections.
 */
@NullMarked
package io.quorlite.benchmarks.load;

import org.jspecify.annotations.NullMarked;
