/**
 * Opens a backup from a file, an S3 object or a continuous backup, and runs each way to recover a cluster. Also
 * compares a backup with a cluster's keys, and restores a part of a backup as ordinary new writes (a <i>partial
 * restore</i>). The <i>wanted</i> state is that of the backup, and the <i>current</i> state is that of the cluster.
 * This code runs in the command's process, or in a founder before its store opens; for a partial restore, the node only
 * executes conditional writes.
 */
@NullMarked
package io.quorlite.agent.data.restore;

import org.jspecify.annotations.NullMarked;
