/** Control of real node processes and commands for fault injection and system tests. */
@NullMarked
package io.quorlite.faults;

import org.jspecify.annotations.NullMarked;
