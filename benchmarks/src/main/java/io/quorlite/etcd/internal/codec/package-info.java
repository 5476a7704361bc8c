/** Microbenchmarks of internal classes. They are declared in the same package as the classes that they measure. */
@NullMarked
package io.quorlite.etcd.internal.codec;

import org.jspecify.annotations.NullMarked;
