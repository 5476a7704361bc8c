/** The entry point of the command line: the list of commands, argument parsing, help and shell completion. */
@NullMarked
package io.quorlite.agent.cli;

import org.jspecify.annotations.NullMarked;
