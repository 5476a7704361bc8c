/**
 * The peer transport: length-prefixed frames over TCP, using the Netty in grpc-netty-shaded.
 *
 * <p>{@link io.quorlite.internal.raft.transport.PeerTransport} carries opaque bytes and does not depend on the Raft
 * library, whose RPCs are just some of the request kinds. Members are addressed by ID, and
 * {@link io.quorlite.internal.raft.transport.AddressBook} maps IDs to addresses, so a member can change its address.
 *
 * <p>Each member dials one connection to each other member, and sends its requests and receives their responses on it.
 * Without that connection, it uses the one that the other member dialed. A connection starts with a hello in each
 * direction:
 *
 * <pre>
 *  hello      magic "QLRP" (4) | version (2) | status (2) | cluster id (8) | from member (8) | to member (8)
 *  rejection  a hello with status 1 or 2 | length (2) | reason in UTF-8; the connection is then closed
 *  extension  length (2) | incarnation IDs
 * </pre>
 *
 * <p>Status 2 tells a member that it was removed from the cluster. If both hellos have status 3, the accepting side and
 * then the dialing side send an extension. With TLS, each side checks the peer's certificate again once the hello has
 * identified the member. Frames follow. All numbers are big-endian.
 *
 * <pre>
 *  frame      length of the rest (4) | kind (1) | flags (1) | request id (8) | payload
 * </pre>
 *
 * <p>Kind 0 belongs to the transport. The peer echoes an empty request of that kind: a ping has the request id 0, and a
 * marker has its position in the {@code SendWindow}. After an extension, a large frame may be sent as the payloads of
 * consecutive fragments, between which other frames can pass. {@code Frame} lists the flags.
 */
@NullMarked
package io.quorlite.internal.raft.transport;

import org.jspecify.annotations.NullMarked;
