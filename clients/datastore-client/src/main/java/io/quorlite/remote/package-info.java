/**
 * The gRPC transport of the JDBC driver: {@link io.quorlite.remote.RemoteProvider} opens {@code jdbc:quorlite://} URLs.
 * It runs inside users' applications, so it does not depend on the datastore.
 */
@NullMarked
package io.quorlite.remote;

import org.jspecify.annotations.NullMarked;
