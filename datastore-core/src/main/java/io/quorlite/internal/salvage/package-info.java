/** Builds a new data directory from the intact parts of a corrupt one, and reports the losses. */
@NullMarked
package io.quorlite.internal.salvage;

import org.jspecify.annotations.NullMarked;
