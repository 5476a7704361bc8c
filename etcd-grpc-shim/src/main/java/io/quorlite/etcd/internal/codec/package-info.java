/** Converts between etcd's protobuf messages and errors and the store's types. */
@NullMarked
package io.quorlite.etcd.internal.codec;

import org.jspecify.annotations.NullMarked;
