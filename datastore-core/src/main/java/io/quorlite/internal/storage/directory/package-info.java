/**
 * A member's data directory: its identity, its lock, and offline operations on it. A starting member opens
 * {@link io.quorlite.internal.storage.directory.DataDirectory}; recovery tools open
 * {@link io.quorlite.internal.storage.directory.StoppedDirectory}.
 */
@NullMarked
package io.quorlite.internal.storage.directory;

import org.jspecify.annotations.NullMarked;
