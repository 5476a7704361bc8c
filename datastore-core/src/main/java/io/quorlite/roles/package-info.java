/**
 * The roles of members, and the target number of each. A voter counts towards the quorum. Standbys and spares are Raft
 * learners, which receive the log without voting. Standbys are preferred over spares when a voter has to be replaced.
 */
@NullMarked
package io.quorlite.roles;

import org.jspecify.annotations.NullMarked;
