/** Implements the replication interface with SOFAJRaft. Only this package and its subpackages depend on SOFAJRaft. */
@NullMarked
package io.quorlite.raft;

import org.jspecify.annotations.NullMarked;
