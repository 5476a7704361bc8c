/**
 * The formats of stored backups: compression, encryption, and the archives in which other tools wrap snapshots.
 *
 * <p>An <em>envelope</em> is a stream that is compressed with zstd, checksummed, and encrypted if there is a
 * passphrase. A <em>plain backup</em> is the SQLite file that the datastore writes and restores. A <em>packed
 * backup</em> is a plain backup in an envelope, preceded by an unencrypted header with the backup's metadata.
 */
@NullMarked
package io.quorlite.node.internal.data.backup.format;

import org.jspecify.annotations.NullMarked;
