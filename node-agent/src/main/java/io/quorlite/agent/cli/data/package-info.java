/** The commands that work on a cluster's data: key queries, the SQL shell, quotas and maintenance. */
@NullMarked
package io.quorlite.agent.cli.data;

import org.jspecify.annotations.NullMarked;
