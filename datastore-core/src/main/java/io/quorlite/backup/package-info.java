/**
 * The metadata of backups, and the options, plan and progress of a restore. {@link io.quorlite.datastore.Datastore}
 * creates and restores backups.
 */
@NullMarked
package io.quorlite.backup;

import org.jspecify.annotations.NullMarked;
