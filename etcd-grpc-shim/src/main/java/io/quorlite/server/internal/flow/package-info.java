/**
 * Backpressure on the client port: limits the number of connections and the memory of responses that clients have not
 * read.
 */
@NullMarked
package io.quorlite.server.internal.flow;

import org.jspecify.annotations.NullMarked;
