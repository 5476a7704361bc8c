/** The commands in the replicated log, and the versioned binary encoding of a batch of commands. */
@NullMarked
package io.quorlite.internal.command;

import org.jspecify.annotations.NullMarked;
