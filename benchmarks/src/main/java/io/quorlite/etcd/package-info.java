/** Microbenchmarks of package-private classes in {@code io.quorlite.etcd}. */
@NullMarked
package io.quorlite.etcd;

import org.jspecify.annotations.NullMarked;
