/** The benchmark of the usage counters, in their package. */
@NullMarked
package io.quorlite.etcd.internal.usage;

import org.jspecify.annotations.NullMarked;
