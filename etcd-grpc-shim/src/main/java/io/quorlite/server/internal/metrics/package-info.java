/** Prometheus's text format, and the standard metrics of the process. */
@NullMarked
package io.quorlite.server.internal.metrics;

import org.jspecify.annotations.NullMarked;
