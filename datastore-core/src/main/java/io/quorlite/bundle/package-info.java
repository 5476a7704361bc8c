/**
 * Bundles: a file with other files appended to it, used to transfer several databases together. Start with
 * {@link io.quorlite.bundle.Bundle}.
 */
@NullMarked
package io.quorlite.bundle;

import org.jspecify.annotations.NullMarked;
