/** The downloading and pruning of backups by commands. */
@NullMarked
package io.quorlite.agent.data.backup;

import org.jspecify.annotations.NullMarked;
