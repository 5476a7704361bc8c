/**
 * The agent's user-facing errors and exit codes. All other packages of the agent may depend on this one, which depends
 * on none of them.
 */
@NullMarked
package io.quorlite.node.internal.support.error;

import org.jspecify.annotations.NullMarked;
