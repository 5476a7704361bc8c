/** Starts the server processes under test and measures their CPU, memory and disk use. */
@NullMarked
package io.quorlite.benchmarks.servers;

import org.jspecify.annotations.NullMarked;
