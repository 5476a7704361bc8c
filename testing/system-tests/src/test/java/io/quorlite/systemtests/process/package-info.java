/**
 * Tests of node processes under crashes and resource limits, of the launcher, and of the fault harness on real nodes.
 */
@NullMarked
package io.quorlite.systemtests.process;

import org.jspecify.annotations.NullMarked;
