/** The layout of the keys that Kubernetes API servers store. */
@NullMarked
package io.quorlite.agent.support.kubernetes;

import org.jspecify.annotations.NullMarked;
