/** The handlers of the admin API's routes. {@link io.quorlite.agent.admin.routes.AdminRoutes} lists them. */
@NullMarked
package io.quorlite.agent.admin.routes;

import org.jspecify.annotations.NullMarked;
