/** Code that the other groups share, the demo, and the training run. */
@NullMarked
package io.quorlite.agent.support;

import org.jspecify.annotations.NullMarked;
