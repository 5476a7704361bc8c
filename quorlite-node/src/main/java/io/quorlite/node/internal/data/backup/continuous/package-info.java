/**
 * Continuous backup and point-in-time recovery. One member, the <em>uploader</em>, writes <em>segments</em> of the Raft
 * log and occasional <em>base backups</em> to a target. A <em>chain</em> is a base backup with the segments that follow
 * it without a gap. A <em>timeline</em> holds the chains of one history.
 *
 * <p>{@link io.quorlite.node.internal.data.backup.continuous.UploadLoop} decides what to upload and when to take over,
 * {@link io.quorlite.node.internal.data.backup.continuous.Uploader} writes to the target,
 * {@link io.quorlite.node.internal.data.backup.continuous.Pruner} deletes and merges, and
 * {@link io.quorlite.node.internal.data.backup.continuous.Recovery} reads it.
 */
@NullMarked
package io.quorlite.node.internal.data.backup.continuous;

import org.jspecify.annotations.NullMarked;
