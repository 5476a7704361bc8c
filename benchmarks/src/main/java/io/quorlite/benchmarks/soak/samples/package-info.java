/** Samples the nodes' resource use and the machine's load every few seconds. */
@NullMarked
package io.quorlite.benchmarks.soak.samples;

import org.jspecify.annotations.NullMarked;
