/** The layout of the keys that Kubernetes API servers store. */
@NullMarked
package io.quorlite.node.internal.support.kubernetes;

import org.jspecify.annotations.NullMarked;
