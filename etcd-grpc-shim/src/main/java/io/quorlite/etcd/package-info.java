/**
 * The etcd v3 API for a {@link io.quorlite.datastore.Datastore}. {@link io.quorlite.etcd.EtcdServer} serves gRPC and
 * the HTTP probes on one port. This package translates messages, validates their structure and size, and manages
 * streams; all data comes from the store.
 */
@NullMarked
package io.quorlite.etcd;

import org.jspecify.annotations.NullMarked;
