/**
 * The TLS interfaces that a member's listeners need, expressed in JDK types. Loading keys and certificates is left to
 * the caller.
 */
@NullMarked
package io.quorlite.tls;

import org.jspecify.annotations.NullMarked;
