/** The free disk space of a member, as {@link io.quorlite.datastore.Datastore#disk} reports it. */
@NullMarked
package io.quorlite.disk;

import org.jspecify.annotations.NullMarked;
