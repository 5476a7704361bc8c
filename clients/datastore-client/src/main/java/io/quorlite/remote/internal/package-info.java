/**
 * The transport of the JDBC driver for {@code jdbc:quorlite://} URLs. It connects to a member's client port, logs in,
 * and carries one SQL session on a gRPC stream. It runs inside users' applications, so it does not depend on the
 * datastore.
 */
@NullMarked
package io.quorlite.remote.internal;

import org.jspecify.annotations.NullMarked;
