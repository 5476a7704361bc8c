/** Output formats, text tables, and the terminal's capabilities. */
@NullMarked
package io.quorlite.agent.cli.output;

import org.jspecify.annotations.NullMarked;
