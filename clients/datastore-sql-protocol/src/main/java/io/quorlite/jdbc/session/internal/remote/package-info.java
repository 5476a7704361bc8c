/**
 * The protocol for remote sessions. {@link io.quorlite.jdbc.session.internal.remote.RemoteSession} is the client side,
 * {@link io.quorlite.jdbc.session.internal.remote.SessionHost} is the server side, and a
 * {@link io.quorlite.jdbc.session.internal.remote.SqlTransport} is the transport between them. In the wire format
 * below, {@code name:n} is a field of n bytes.
 *
 * <pre>
 * request   format:1 = 1 | kind:1 | session:8 | call number(varint)
 *   CALL    wait ms(varint) | first call only: flags(varint; 1: create the database), database name | call
 *   MORE    wait ms(varint) | response bytes received so far(varint)
 *   CANCEL, CLOSE, DISCARD
 * reply     ANSWER total length(varint) | chunk    RUNNING    NO_SESSION    NEVER_CAME    GONE    REFUSED failure
 *
 * call      kind:1 | cursors to close: count, ids | begin transaction:1, then flags(varint), read level(varint)
 *   EXECUTE SQL | parameter sets: count, each with count and values | page rows | timeout ms | transaction | rowids:1
 *   DESCRIBE SQL    FETCH cursor, rows    PROBE timeout ms    COMMIT    ROLLBACK
 * response  flags:1 (1: a transaction is open, 2: failed) | failure, or the call's result
 * failure   SQLState | SQLite result code(varint) | message
 * page      cursor | column count | row count | the values of each row
 * value     tag:1 (null, integer, real, text, blob) | integer(zigzag varint), real(8), or length and bytes
 * </pre>
 *
 * <p><b>At most once.</b> A call that may have arrived is never resent. A client that gets no response polls for it
 * with {@code MORE}; a call that has not arrived by then is never run. Large responses are sent in chunks, and the
 * client polls for slow ones, so no message waits long for its reply.
 *
 * <p><b>Compatibility.</b> New fields are appended to a message, and older versions ignore them. An unknown kind of
 * call is rejected. SQLStates are sent as text, so new ones reach older clients.
 */
@NullMarked
package io.quorlite.jdbc.session.internal.remote;

import org.jspecify.annotations.NullMarked;
