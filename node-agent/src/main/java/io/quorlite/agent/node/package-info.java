/** The agent as the host of a node: its heap size, its signals, and running it in the background. */
@NullMarked
package io.quorlite.agent.node;

import org.jspecify.annotations.NullMarked;
