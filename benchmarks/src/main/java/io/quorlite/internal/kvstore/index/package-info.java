/** Microbenchmarks of internal classes. They are declared in the same package as the classes that they measure. */
@NullMarked
package io.quorlite.internal.kvstore.index;

import org.jspecify.annotations.NullMarked;
