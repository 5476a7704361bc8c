/**
 * A Java agent that makes rare thread interleavings common. {@code .ci/hunt} loads it into test JVMs; the regular build
 * does not.
 */
@NullMarked
package io.quorlite.testing.jitter;

import org.jspecify.annotations.NullMarked;
