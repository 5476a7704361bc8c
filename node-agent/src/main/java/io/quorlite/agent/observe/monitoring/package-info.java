/** Generates the Prometheus and Grafana files for monitoring a cluster. */
@NullMarked
package io.quorlite.agent.observe.monitoring;

import org.jspecify.annotations.NullMarked;
