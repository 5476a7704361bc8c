/** Reads and compares keys for restores, migrations and {@code sql --kv}. This code runs in the command's process. */
@NullMarked
package io.quorlite.agent.data.keys;

import org.jspecify.annotations.NullMarked;
