/**
 * Plans which members are voters, standbys (learners preferred for promotion) and spares (all other learners). The
 * planner is a pure function based on go-dqlite's algorithm; {@code RolePlanner} lists the differences.
 *
 * <p>Also plans leadership transfers. The <em>leader preference</em> ranks the voters: those in the <em>leader
 * domain</em>, a failure domain that an operator has chosen, come first, and <em>arbiters</em> last. An arbiter is a
 * full replica that leads only until another voter can. A member <em>yields</em> if it transfers its leadership to
 * another member.
 */
@NullMarked
package io.quorlite.internal.membership.roles;

import org.jspecify.annotations.NullMarked;
