/**
 * Plans which members are voters, standbys and spares. The planner is a pure function, based on go-dqlite's algorithm
 * with its weaknesses fixed.
 */
@NullMarked
package io.quorlite.internal.membership.roles;

import org.jspecify.annotations.NullMarked;
