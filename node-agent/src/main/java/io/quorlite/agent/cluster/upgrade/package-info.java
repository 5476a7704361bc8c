/**
 * Implements the {@code upgrade} command. Switches the node on this host to another version, one node at a time across
 * the cluster, with a safety copy of the database, rollback on failure, and resumption after an interruption.
 */
@NullMarked
package io.quorlite.agent.cluster.upgrade;

import org.jspecify.annotations.NullMarked;
