/**
 * Monitors a member's free disk space and restricts writes when it is low. {@link io.quorlite.disk.SpaceLimits} defines
 * the thresholds, and {@link io.quorlite.disk.DiskSpace} polls the disk and enforces them.
 */
@NullMarked
package io.quorlite.disk;

import org.jspecify.annotations.NullMarked;
