/** The checker interface and its verdicts. The subpackages contain the checkers, grouped by technique. */
@NullMarked
package io.quorlite.faults.checkers;

import org.jspecify.annotations.NullMarked;
