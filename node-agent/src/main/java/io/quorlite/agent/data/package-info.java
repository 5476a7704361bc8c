/** Data that enters or leaves a cluster: backups, restores and migrations. */
@NullMarked
package io.quorlite.agent.data;

import org.jspecify.annotations.NullMarked;
