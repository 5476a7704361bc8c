/**
 * Monitors a member's free disk space and restricts writes when it is low.
 * {@link io.quorlite.internal.storage.disk.SpaceLimits} defines the thresholds, and
 * {@link io.quorlite.internal.storage.disk.DiskSpace} polls the disk and enforces them.
 */
@NullMarked
package io.quorlite.internal.storage.disk;

import org.jspecify.annotations.NullMarked;
