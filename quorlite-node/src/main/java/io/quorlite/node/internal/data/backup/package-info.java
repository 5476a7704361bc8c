/**
 * Scheduled backups: when a backup is due, which member takes it, which old backups are deleted, and the replicated
 * state that all members share. Start reading at {@link io.quorlite.node.internal.data.backup.BackupState}.
 */
@NullMarked
package io.quorlite.node.internal.data.backup;

import org.jspecify.annotations.NullMarked;
