/** Benchmarks of the time and memory that backup and restore need. */
@NullMarked
package io.quorlite.benchmarks.backups;

import org.jspecify.annotations.NullMarked;
