/**
 * The peer port of the {@code etcd} command: its TLS, and the HTTP requests that members exchange before they share a
 * Raft group.
 */
@NullMarked
package io.quorlite.agent.etcd.peer;

import org.jspecify.annotations.NullMarked;
