/**
 * Plumbing that the driver, the store and the servers share: binary encoding, PEM files, heap and stack limits, and the
 * steps that errors suggest. The package needs only the JDK, and knows nothing of SQL or Raft.
 */
@NullMarked
package io.quorlite.common.internal;

import org.jspecify.annotations.NullMarked;
