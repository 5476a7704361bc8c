/**
 * Backup files. A backup is a single SQLite database file with its own metadata and a checksum. Start with
 * {@link io.quorlite.backup.BackupFiles}.
 */
@NullMarked
package io.quorlite.backup;

import org.jspecify.annotations.NullMarked;
