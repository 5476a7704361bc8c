/**
 * Reads and compares keys for restores, migrations and {@code sql --kv}. A
 * {@link io.quorlite.agent.data.keys.KeyReader} yields the keys of a store or file in order, and
 * {@link io.quorlite.agent.data.keys.KeyMerge} compares two readers. The <i>wanted</i> keys are those of a backup or of
 * a copy's source, and the <i>current</i> keys are those of the store that is to be changed. This code runs in the
 * command's process.
 */
@NullMarked
package io.quorlite.agent.data.keys;

import org.jspecify.annotations.NullMarked;
