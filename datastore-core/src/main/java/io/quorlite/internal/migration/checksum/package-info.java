/** The SQL databases that release 0.5 or earlier restored without a checksum. */
@NullMarked
package io.quorlite.internal.migration.checksum;

import org.jspecify.annotations.NullMarked;
