/** Small helpers for threads, futures, directories and messages, which the server and the node agent also use. */
@NullMarked
package io.quorlite.internal.support;

import org.jspecify.annotations.NullMarked;
