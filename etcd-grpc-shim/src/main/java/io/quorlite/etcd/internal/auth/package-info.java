/**
 * Authenticates etcd's clients by password, token or certificate, and checks that the caller may use the gRPC method.
 */
@NullMarked
package io.quorlite.etcd.internal.auth;

import org.jspecify.annotations.NullMarked;
