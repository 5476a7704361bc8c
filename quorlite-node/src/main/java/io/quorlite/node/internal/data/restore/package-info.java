/** Opens a backup from any source, and restores it as the first node of a new cluster. */
@NullMarked
package io.quorlite.node.internal.data.restore;

import org.jspecify.annotations.NullMarked;
