/**
 * Members, their addresses and their Raft status.
 *
 * <p>{@link io.quorlite.replication.Replication}, {@link io.quorlite.replication.Replica} and their helper types
 * connect a member to its Raft log. Applications do not call or implement them. They stay in this public package
 * because constructors in the released API take them as parameters.
 */
@NullMarked
package io.quorlite.replication;

import org.jspecify.annotations.NullMarked;
