/** The node's host: configuration, system services and host checks. */
@NullMarked
package io.quorlite.agent.host;

import org.jspecify.annotations.NullMarked;
