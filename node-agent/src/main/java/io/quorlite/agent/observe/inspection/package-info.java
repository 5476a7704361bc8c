/** The support bundle: diagnostic information about a node, in one archive with secrets removed. */
@NullMarked
package io.quorlite.agent.observe.inspection;

import org.jspecify.annotations.NullMarked;
