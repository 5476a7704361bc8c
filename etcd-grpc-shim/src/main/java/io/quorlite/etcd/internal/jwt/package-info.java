/** Signs and verifies JSON Web Tokens with Nimbus JOSE+JWT. Callers interpret the claims and check expiry. */
@NullMarked
package io.quorlite.etcd.internal.jwt;

import org.jspecify.annotations.NullMarked;
