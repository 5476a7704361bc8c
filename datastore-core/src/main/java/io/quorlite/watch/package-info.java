/** The requests and messages of a watch stream, which {@link io.quorlite.datastore.Datastore#watch} opens. */
@NullMarked
package io.quorlite.watch;

import org.jspecify.annotations.NullMarked;
