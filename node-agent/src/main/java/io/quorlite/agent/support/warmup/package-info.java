/** Client workloads for the training run that builds the JVM's CDS archive or AOT cache. */
@NullMarked
package io.quorlite.agent.support.warmup;

import org.jspecify.annotations.NullMarked;
