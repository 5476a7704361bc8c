/** The reactions of a command to Ctrl-C. */
@NullMarked
package io.quorlite.agent.support.progress;

import org.jspecify.annotations.NullMarked;
