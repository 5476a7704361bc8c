/** Thread pools, periodic tasks, and the handling of futures. */
@NullMarked
package io.quorlite.internal.concurrent;

import org.jspecify.annotations.NullMarked;
