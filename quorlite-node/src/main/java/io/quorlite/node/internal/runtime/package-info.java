/** The running node: its settings, and the startup and shutdown order of its components. */
@NullMarked
package io.quorlite.node.internal.runtime;

import org.jspecify.annotations.NullMarked;
