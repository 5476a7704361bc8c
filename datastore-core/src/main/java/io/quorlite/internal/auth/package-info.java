/** The stored form of users and roles, and the authorization of key-value and lease requests. Does no I/O. */
@NullMarked
package io.quorlite.internal.auth;

import org.jspecify.annotations.NullMarked;
