/**
 * System records: replicated cluster metadata that is stored separately from the key space, and the transactions that
 * change it. Does no I/O.
 */
@NullMarked
package io.quorlite.system;

import org.jspecify.annotations.NullMarked;
