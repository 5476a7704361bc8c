/**
 * Stops a member after a fatal error, and translates internal exceptions to
 * {@link io.quorlite.datastore.DatastoreException}.
 */
@NullMarked
package io.quorlite.internal.failure;

import org.jspecify.annotations.NullMarked;
