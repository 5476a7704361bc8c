/**
 * The roles of members, and the target number of each. A voter counts towards the quorum, a standby receives the log
 * without voting, and a spare receives nothing until it is promoted.
 */
@NullMarked
package io.quorlite.roles;

import org.jspecify.annotations.NullMarked;
