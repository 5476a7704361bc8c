/** Generates the Prometheus and Grafana files for monitoring a cluster. */
@NullMarked
package io.quorlite.agent.monitoring;

import org.jspecify.annotations.NullMarked;
