/**
 * Reads and writes the keys, leases, users and roles in an etcd snapshot, which is a bbolt file of protobuf records.
 */
@NullMarked
package io.quorlite.internal.etcdformat;

import org.jspecify.annotations.NullMarked;
