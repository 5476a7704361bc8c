/** The soak test's three-node cluster, controlled through the same CLI commands that an operator uses. */
@NullMarked
package io.quorlite.benchmarks.soak.cluster;

import org.jspecify.annotations.NullMarked;
