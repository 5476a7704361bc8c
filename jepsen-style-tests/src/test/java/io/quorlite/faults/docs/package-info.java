/** Tests that run the documentation's commands verbatim. */
@NullMarked
package io.quorlite.faults.docs;

import org.jspecify.annotations.NullMarked;
