/**
 * Cluster-wide state about members: alarms, the cluster version, and members that were added but have not joined yet.
 */
@NullMarked
package io.quorlite.members;

import org.jspecify.annotations.NullMarked;
