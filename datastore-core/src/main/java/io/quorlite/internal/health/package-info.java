/**
 * The limits at which a member rejects writes (database size, key index size, disk space), and the alarms that the
 * member raises about itself.
 */
@NullMarked
package io.quorlite.internal.health;

import org.jspecify.annotations.NullMarked;
