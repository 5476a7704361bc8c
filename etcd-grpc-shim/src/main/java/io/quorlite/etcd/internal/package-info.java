/**
 * Assembles etcd's gRPC services and HTTP paths for the server. Start with
 * {@link io.quorlite.etcd.internal.EtcdServices}.
 */
@NullMarked
package io.quorlite.etcd.internal;

import org.jspecify.annotations.NullMarked;
