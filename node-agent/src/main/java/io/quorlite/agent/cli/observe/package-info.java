/** The commands that show the state and the load of a cluster. */
@NullMarked
package io.quorlite.agent.cli.observe;

import org.jspecify.annotations.NullMarked;
