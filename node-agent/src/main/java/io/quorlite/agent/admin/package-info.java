/** A node's admin API: the server, the client, and the JSON records that they exchange. */
@NullMarked
package io.quorlite.agent.admin;

import org.jspecify.annotations.NullMarked;
