/** The interface through which long operations report their steps to a command. */
@NullMarked
package io.quorlite.node.internal.support.progress;

import org.jspecify.annotations.NullMarked;
