/** The {@code node-agent} commands and their terminal output. */
@NullMarked
package io.quorlite.agent.cli;

import org.jspecify.annotations.NullMarked;
