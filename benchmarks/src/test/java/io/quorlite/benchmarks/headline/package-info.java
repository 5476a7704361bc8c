@NullMarked
package io.quorlite.benchmarks.headline;

import org.jspecify.annotations.NullMarked;
