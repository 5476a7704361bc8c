/** Microbenchmarks of the internal classes of the same package. */
@NullMarked
package io.quorlite.etcd.internal.codec;

import org.jspecify.annotations.NullMarked;
