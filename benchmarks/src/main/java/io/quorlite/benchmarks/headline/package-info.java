/**
 * The headline benchmark and its variants: nodes with mutual TLS under Kubernetes' requests, which the Go program in
 * {@code benchmarks/storageload} sends.
 */
@NullMarked
package io.quorlite.benchmarks.headline;

import org.jspecify.annotations.NullMarked;
