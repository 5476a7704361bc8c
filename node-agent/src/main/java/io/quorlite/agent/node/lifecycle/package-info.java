/** Creates, joins, starts, stops and replaces the node of a data directory, from outside the node's process. */
@NullMarked
package io.quorlite.agent.node.lifecycle;

import org.jspecify.annotations.NullMarked;
