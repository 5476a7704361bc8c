/** Collects the status and metrics of this node and of the cluster, and derives warnings from them. */
@NullMarked
package io.quorlite.node.internal.admin.status;

import org.jspecify.annotations.NullMarked;
