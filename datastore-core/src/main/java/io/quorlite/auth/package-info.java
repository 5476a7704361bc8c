/**
 * Users, roles and permissions, with the same model as etcd's. {@link io.quorlite.datastore.Accounts} changes them, and
 * a {@link io.quorlite.auth.Caller} identifies the sender of a request.
 */
@NullMarked
package io.quorlite.auth;

import org.jspecify.annotations.NullMarked;
