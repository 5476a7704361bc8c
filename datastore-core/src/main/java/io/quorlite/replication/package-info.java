/** The interface between the replicated log and the layers above it, independent of any Raft library's types. */
@NullMarked
package io.quorlite.replication;

import org.jspecify.annotations.NullMarked;
