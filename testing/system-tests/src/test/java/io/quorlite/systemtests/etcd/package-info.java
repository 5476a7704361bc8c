/** Tests of the {@code etcd} command with real processes. */
@NullMarked
package io.quorlite.systemtests.etcd;

import org.jspecify.annotations.NullMarked;
