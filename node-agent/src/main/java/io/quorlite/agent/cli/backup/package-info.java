/** The commands that back up, restore, recover and migrate a cluster. */
@NullMarked
package io.quorlite.agent.cli.backup;

import org.jspecify.annotations.NullMarked;
