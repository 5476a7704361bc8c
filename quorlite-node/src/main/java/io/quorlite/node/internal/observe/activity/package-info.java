/** A node's recent activity, kept in memory for display: metric samples for charts, and cluster events. */
@NullMarked
package io.quorlite.node.internal.observe.activity;

import org.jspecify.annotations.NullMarked;
