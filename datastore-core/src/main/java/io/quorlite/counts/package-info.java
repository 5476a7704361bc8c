/** Value types of a member's metrics. {@link io.quorlite.datastore.DatastoreCounts} returns them. */
@NullMarked
package io.quorlite.counts;

import org.jspecify.annotations.NullMarked;
