/**
 * Runs write transactions on the leader, batches them into log entries, and applies committed entries on every member.
 * Start with {@link io.quorlite.internal.sql.write.WriteScheduler}.
 */
@NullMarked
package io.quorlite.internal.sql.write;

import org.jspecify.annotations.NullMarked;
