/**
 * Users, roles and permissions, as in etcd: identifies the caller and decides whether a call is authorized. Does no
 * I/O.
 */
@NullMarked
package io.quorlite.auth;

import org.jspecify.annotations.NullMarked;
