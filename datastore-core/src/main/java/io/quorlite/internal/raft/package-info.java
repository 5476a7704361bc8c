/** Implements the replication interface with SOFAJRaft. Only this package and its subpackages depend on SOFAJRaft. */
@NullMarked
package io.quorlite.internal.raft;

import org.jspecify.annotations.NullMarked;
