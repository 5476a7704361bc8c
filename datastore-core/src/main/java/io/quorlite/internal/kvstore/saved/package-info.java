/**
 * The saved index: two files beside the key-value database, from which a member loads its key index at startup instead
 * of scanning the history table. A <em>head</em> is a history row without its value.
 */
@NullMarked
package io.quorlite.internal.kvstore.saved;

import org.jspecify.annotations.NullMarked;
