/** The commands that work on a cluster's data: backup, restore, import, export, key queries and the SQL shell. */
@NullMarked
package io.quorlite.agent.cli.data;

import org.jspecify.annotations.NullMarked;
