/**
 * The settings that the nodes share through system records, and the inventory that a recovery carries. <em>Policy</em>
 * means the rules that commands store in the cluster: prefix quotas, SQL tokens, the leader's domain and the backup
 * schedule.
 */
@NullMarked
package io.quorlite.node.internal.cluster.settings;

import org.jspecify.annotations.NullMarked;
