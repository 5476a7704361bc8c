/** The support bundle: diagnostic information about a node, in one archive with secrets removed. */
@NullMarked
package io.quorlite.agent.inspection;

import org.jspecify.annotations.NullMarked;
