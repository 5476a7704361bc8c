/** The commands that create, configure, start, stop and remove the node on this host. */
@NullMarked
package io.quorlite.agent.cli.lifecycle;

import org.jspecify.annotations.NullMarked;
