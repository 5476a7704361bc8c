/**
 * Plans which members are voters, standbys (learners preferred for promotion) and spares (all other learners). The
 * planner is a pure function based on go-dqlite's algorithm; {@code RolePlanner} lists the differences.
 */
@NullMarked
package io.quorlite.internal.membership.roles;

import org.jspecify.annotations.NullMarked;
