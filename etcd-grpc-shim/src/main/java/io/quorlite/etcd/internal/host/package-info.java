/** The etcd server as a node hosts it. */
@NullMarked
package io.quorlite.etcd.internal.host;

import org.jspecify.annotations.NullMarked;
