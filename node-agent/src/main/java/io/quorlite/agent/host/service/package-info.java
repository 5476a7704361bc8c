/** Runs the node as a system service under systemd or OpenRC. */
@NullMarked
package io.quorlite.agent.host.service;

import org.jspecify.annotations.NullMarked;
