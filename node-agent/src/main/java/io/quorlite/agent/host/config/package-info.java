/** The temporary directories of commands. */
@NullMarked
package io.quorlite.agent.host.config;

import org.jspecify.annotations.NullMarked;
