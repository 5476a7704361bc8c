/** etcd's HTTP health checks and Prometheus metrics. */
@NullMarked
package io.quorlite.etcd.internal.metrics;

import org.jspecify.annotations.NullMarked;
