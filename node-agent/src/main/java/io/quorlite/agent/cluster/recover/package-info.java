/** Recovery after a permanent loss of quorum: choosing the replica from which to rebuild the cluster. */
@NullMarked
package io.quorlite.agent.cluster.recover;

import org.jspecify.annotations.NullMarked;
