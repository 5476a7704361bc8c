/**
 * The etcd v3 API for a {@link io.quorlite.datastore.Datastore}. {@link io.quorlite.etcd.EtcdServer} serves gRPC,
 * health checks and metrics on one port.
 */
@NullMarked
package io.quorlite.etcd;

import org.jspecify.annotations.NullMarked;
