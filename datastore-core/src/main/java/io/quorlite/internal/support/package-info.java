/** Small helpers for threads, futures and directories, which the server and the node agent also use. */
@NullMarked
package io.quorlite.internal.support;

import org.jspecify.annotations.NullMarked;
