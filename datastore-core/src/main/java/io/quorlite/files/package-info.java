/** Atomic, crash-safe updates of small files. */
@NullMarked
package io.quorlite.files;

import org.jspecify.annotations.NullMarked;
