/** Renders the result of a soak run as terminal output, JSON and a plot. */
@NullMarked
package io.quorlite.benchmarks.soak.report;

import org.jspecify.annotations.NullMarked;
