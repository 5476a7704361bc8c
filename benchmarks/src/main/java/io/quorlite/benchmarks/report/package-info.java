/** Renders benchmark results as a Markdown table, as JSON and as an HTML page. */
@NullMarked
package io.quorlite.benchmarks.report;

import org.jspecify.annotations.NullMarked;
