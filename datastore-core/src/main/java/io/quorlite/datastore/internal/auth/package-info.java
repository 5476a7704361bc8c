/**
 * Users, roles and permissions, with the same model as etcd's. {@link io.quorlite.datastore.internal.Accounts} changes
 * them, and a {@link io.quorlite.datastore.internal.auth.Caller} identifies the sender of a request.
 */
@NullMarked
package io.quorlite.datastore.internal.auth;

import org.jspecify.annotations.NullMarked;
