/**
 * Preflight checks of whether this host is suitable for a node, one for each common operational problem. They can run
 * without starting a node.
 */
@NullMarked
package io.quorlite.node.internal.host.sysinfo;

import org.jspecify.annotations.NullMarked;
