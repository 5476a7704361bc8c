/** The rows of a table of results, with their samples and units. */
@NullMarked
package io.quorlite.benchmarks.rows;

import org.jspecify.annotations.NullMarked;
