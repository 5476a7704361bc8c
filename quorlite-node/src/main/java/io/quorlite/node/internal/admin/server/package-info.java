/** The HTTP server of the admin API: listeners, authentication, limits and the routing table. */
@NullMarked
package io.quorlite.node.internal.admin.server;

import org.jspecify.annotations.NullMarked;
