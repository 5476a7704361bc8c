/**
 * Backs up and restores a running cluster. A restore sends the backup file through the Raft log in chunks, and every
 * member then loads it at the same log index.
 */
@NullMarked
package io.quorlite.internal.backup.online;

import org.jspecify.annotations.NullMarked;
