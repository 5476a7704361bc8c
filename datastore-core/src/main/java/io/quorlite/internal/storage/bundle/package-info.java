/**
 * Bundles: a file with other files appended to it, used to transfer several databases together. Start with
 * {@link io.quorlite.internal.storage.bundle.Bundle}.
 */
@NullMarked
package io.quorlite.internal.storage.bundle;

import org.jspecify.annotations.NullMarked;
