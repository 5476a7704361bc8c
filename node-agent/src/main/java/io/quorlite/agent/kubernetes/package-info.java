/** The layout of the keys that Kubernetes API servers store. */
@NullMarked
package io.quorlite.agent.kubernetes;

import org.jspecify.annotations.NullMarked;
