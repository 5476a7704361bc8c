/** The load generator of the demo and of the training run that builds the JVM's CDS archive or AOT cache. */
@NullMarked
package io.quorlite.agent.support.load;

import org.jspecify.annotations.NullMarked;
