/** Atomic, crash-safe updates of small files. */
@NullMarked
package io.quorlite.internal.storage.files;

import org.jspecify.annotations.NullMarked;
