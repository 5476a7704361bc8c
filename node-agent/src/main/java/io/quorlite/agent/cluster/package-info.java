/** The life of a cluster: joining, certificates, upgrades, and recovery from the loss of the quorum. */
@NullMarked
package io.quorlite.agent.cluster;

import org.jspecify.annotations.NullMarked;
