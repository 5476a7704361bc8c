/** Starts a node inside an application. */
@NullMarked
package io.quorlite.node.internal.embedded;

import org.jspecify.annotations.NullMarked;
