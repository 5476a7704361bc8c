/**
 * Metrics of a member's components as plain Java values, which an exporter reads on demand. This package uses no
 * metrics library and defines no metric names.
 */
@NullMarked
package io.quorlite.internal.metrics;

import org.jspecify.annotations.NullMarked;
