/** Reads PEM keys, for JSON Web Tokens and for the TLS of the node agent. */
@NullMarked
package io.quorlite.server.internal.tls;

import org.jspecify.annotations.NullMarked;
