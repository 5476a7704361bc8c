/**
 * The client for SQL databases of a remote cluster: {@link io.quorlite.remote.RemoteProvider} opens
 * {@code jdbc:quorlite://} URLs. It runs inside users' applications, so it does not depend on the datastore.
 *
 * <p>The sessions of {@link io.quorlite.jdbc.remote} run over gRPC streams to a member's client port. A stream carries
 * one session and closes with it. Each message is a {@link io.quorlite.remote.SessionFrame}: a four-byte request number
 * followed by the payload. The response has the same number. The server limits the message size, so a large request is
 * split, and the number's highest bit signals that another part follows.
 */
@NullMarked
package io.quorlite.remote;

import org.jspecify.annotations.NullMarked;
