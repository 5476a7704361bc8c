/**
 * The places that store backups: a directory or an S3 prefix, behind
 * {@link io.quorlite.node.internal.data.backup.targets.BackupTarget}.
 */
@NullMarked
package io.quorlite.node.internal.data.backup.targets;

import org.jspecify.annotations.NullMarked;
