/** Connects to a member's client port, logs in, and carries one SQL session on a gRPC stream. */
@NullMarked
package io.quorlite.remote.internal;

import org.jspecify.annotations.NullMarked;
