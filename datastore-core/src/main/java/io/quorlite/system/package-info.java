/**
 * System records: replicated cluster metadata that is stored outside the key space, and the transactions that change
 * it. {@link io.quorlite.datastore.SystemRecords} gives access to them.
 */
@NullMarked
package io.quorlite.system;

import org.jspecify.annotations.NullMarked;
