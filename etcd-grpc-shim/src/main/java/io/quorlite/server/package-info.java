/** The resource limits of an {@link io.quorlite.etcd.EtcdServer}. */
@NullMarked
package io.quorlite.server;

import org.jspecify.annotations.NullMarked;
