/** The node's log: its configuration, its text and JSON layouts, and the rotation of its file. */
@NullMarked
package io.quorlite.agent.observe.logging;

import org.jspecify.annotations.NullMarked;
