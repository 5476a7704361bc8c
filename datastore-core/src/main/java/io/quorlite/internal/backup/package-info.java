/**
 * Writes, verifies, encrypts and restores backup files. A backup is a single SQLite database file with its own metadata
 * and a checksum. Start with {@link io.quorlite.internal.backup.BackupFiles}.
 */
@NullMarked
package io.quorlite.internal.backup;

import org.jspecify.annotations.NullMarked;
