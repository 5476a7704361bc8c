/** Starts, stops and reconfigures the agent's process from outside. */
@NullMarked
package io.quorlite.agent.node.lifecycle;

import org.jspecify.annotations.NullMarked;
