/** Tests of metrics with a real Prometheus, and of the status page with a real browser. */
@NullMarked
package io.quorlite.systemtests.monitoring;

import org.jspecify.annotations.NullMarked;
