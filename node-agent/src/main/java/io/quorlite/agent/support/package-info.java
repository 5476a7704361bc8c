/**
 * Code that the agent's other packages share, the {@code demo} command's cluster, and the training run that builds the
 * JVM's CDS archive or AOT cache.
 */
@NullMarked
package io.quorlite.agent.support;

import org.jspecify.annotations.NullMarked;
