/**
 * Tests with real Kubernetes API servers on real clusters. They need the Kubernetes binaries and the Maven profile
 * {@code kubernetes}.
 */
@NullMarked
package io.quorlite.systemtests.kubernetes;

import org.jspecify.annotations.NullMarked;
