/** Members, their addresses and their Raft status. */
@NullMarked
package io.quorlite.replication;

import org.jspecify.annotations.NullMarked;
