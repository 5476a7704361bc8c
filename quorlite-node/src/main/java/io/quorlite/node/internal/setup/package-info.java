/** Creates, joins, repairs and replaces the data directory of a node that is not running. */
@NullMarked
package io.quorlite.node.internal.setup;

import org.jspecify.annotations.NullMarked;
