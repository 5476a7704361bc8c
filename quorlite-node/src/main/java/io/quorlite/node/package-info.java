/** A complete node inside an application. The entry point is {@link io.quorlite.node.QuorliteNode}. */
@NullMarked
package io.quorlite.node;

import org.jspecify.annotations.NullMarked;
