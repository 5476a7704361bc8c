package io.quorlite.node.internal.host.sysinfo;

import io.quorlite.replication.PeerAddress;

/**
 * An address that the node will listen on.
 *
 * @param option the command-line option that sets the address
 */
public record Port(String option, PeerAddress address) {}
