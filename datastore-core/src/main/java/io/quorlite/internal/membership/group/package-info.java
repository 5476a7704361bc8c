/** Adds, promotes, moves and removes members of the Raft group. Followers forward these requests to the leader. */
@NullMarked
package io.quorlite.internal.membership.group;

import org.jspecify.annotations.NullMarked;
