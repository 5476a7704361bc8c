/**
 * The TLS interfaces that a member's listeners need, expressed in JDK types.
 * {@link io.quorlite.tls.TlsIdentity#fromPem} loads keys and certificates from PEM files.
 */
@NullMarked
package io.quorlite.tls;

import org.jspecify.annotations.NullMarked;
