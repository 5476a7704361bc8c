/** The handlers of the admin API's routes. {@link io.quorlite.node.internal.admin.routes.AdminRoutes} lists them. */
@NullMarked
package io.quorlite.node.internal.admin.routes;

import org.jspecify.annotations.NullMarked;
