/** Microbenchmarks of the internal classes of the same package. */
@NullMarked
package io.quorlite.internal.kvstore.index;

import org.jspecify.annotations.NullMarked;
