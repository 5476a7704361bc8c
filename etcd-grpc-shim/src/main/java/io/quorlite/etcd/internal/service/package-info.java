/** etcd's gRPC services. They validate requests and manage streams; all data comes from the store. */
@NullMarked
package io.quorlite.etcd.internal.service;

import org.jspecify.annotations.NullMarked;
