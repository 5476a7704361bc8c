/** The means to observe a node: activity, logs, traces, monitoring files and support bundles. */
@NullMarked
package io.quorlite.agent.observe;

import org.jspecify.annotations.NullMarked;
