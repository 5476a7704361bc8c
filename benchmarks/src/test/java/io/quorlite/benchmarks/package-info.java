@NullMarked
package io.quorlite.benchmarks;

import org.jspecify.annotations.NullMarked;
