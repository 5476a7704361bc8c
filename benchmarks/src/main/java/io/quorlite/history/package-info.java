/** Microbenchmarks of package-private classes in {@code io.quorlite.history}. */
@NullMarked
package io.quorlite.history;

import org.jspecify.annotations.NullMarked;
