/** The interfaces between the store and Raft. */
@NullMarked
package io.quorlite.datastore.internal.replication;

import org.jspecify.annotations.NullMarked;
