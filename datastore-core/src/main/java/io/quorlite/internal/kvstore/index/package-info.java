/** The in-heap index from each key to its revisions, and the cache of recently used rows. */
@NullMarked
package io.quorlite.internal.kvstore.index;

import org.jspecify.annotations.NullMarked;
