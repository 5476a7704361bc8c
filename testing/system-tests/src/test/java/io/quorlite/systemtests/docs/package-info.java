/** Tests that run the documentation's commands verbatim. */
@NullMarked
package io.quorlite.systemtests.docs;

import org.jspecify.annotations.NullMarked;
