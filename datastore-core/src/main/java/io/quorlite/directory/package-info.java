/**
 * A member's data directory: its identity, its lock, and offline operations on it. A starting member opens
 * {@link io.quorlite.directory.DataDirectory}; recovery tools open {@link io.quorlite.directory.StoppedDirectory}.
 */
@NullMarked
package io.quorlite.directory;

import org.jspecify.annotations.NullMarked;
