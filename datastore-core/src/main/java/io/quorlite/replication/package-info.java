/**
 * Members, their addresses and their Raft status.
 *
 * <p>{@link io.quorlite.replication.Replication}, {@link io.quorlite.replication.Replica} and the types that only they
 * use connect a member to its Raft log. They are kept here because released constructors take them; applications do
 * not call or implement them.
 */
@NullMarked
package io.quorlite.replication;

import org.jspecify.annotations.NullMarked;
