/**
 * Signs and verifies JSON Web Tokens in compact form (RFC 7519) with the JDK's cryptography; see
 * {@link io.quorlite.etcd.internal.jwt.JwtKey}. Callers interpret the claims and check expiry.
 */
@NullMarked
package io.quorlite.etcd.internal.jwt;

import org.jspecify.annotations.NullMarked;
