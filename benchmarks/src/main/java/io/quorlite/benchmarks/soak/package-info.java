/**
 * The soak test: runs a cluster under steady Kubernetes-like traffic for hours, and checks that every response is
 * correct and that no resource use keeps growing.
 */
@NullMarked
package io.quorlite.benchmarks.soak;

import org.jspecify.annotations.NullMarked;
