/**
 * Assembles a member from all other components, and starts and stops it. {@link io.quorlite.internal.node.MemberNode}
 * does the wiring, and {@link io.quorlite.internal.node.StoreReplica} is the state machine that the Raft log drives.
 * {@code DESIGN.md} in this directory explains how the components work together.
 */
@NullMarked
package io.quorlite.internal.node;

import org.jspecify.annotations.NullMarked;
