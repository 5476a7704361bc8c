/**
 * The node process: its data directory, the startup and shutdown order of its components, and running it in the
 * background.
 */
@NullMarked
package io.quorlite.agent.node;

import org.jspecify.annotations.NullMarked;
