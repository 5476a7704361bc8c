/**
 * The framing of session messages on a gRPC stream. The only package of this module that needs gRPC.
 *
 * <p>A stream carries one session and closes with it. Each message is a
 * {@link io.quorlite.jdbc.session.internal.grpc.SessionFrame}: a four-byte request number followed by the payload. The
 * response has the same number. The server limits the message size, so a large request is split, and the number's
 * highest bit signals that another part follows. The server's response headers report its
 * {@link io.quorlite.jdbc.session.internal.grpc.MemberRole}.
 */
@NullMarked
package io.quorlite.jdbc.session.internal.grpc;

import org.jspecify.annotations.NullMarked;
