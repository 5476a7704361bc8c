/** The backup files that release 0.2 encrypted. */
@NullMarked
package io.quorlite.internal.migration.backup;

import org.jspecify.annotations.NullMarked;
