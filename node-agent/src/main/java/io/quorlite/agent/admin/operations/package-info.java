/** Operations of an admin API client that take several requests. */
@NullMarked
package io.quorlite.agent.admin.operations;

import org.jspecify.annotations.NullMarked;
