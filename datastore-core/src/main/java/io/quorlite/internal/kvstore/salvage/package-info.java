/** Reads the intact records of a corrupt key-value database from its pages, without SQLite's b-trees. */
@NullMarked
package io.quorlite.internal.kvstore.salvage;

import org.jspecify.annotations.NullMarked;
