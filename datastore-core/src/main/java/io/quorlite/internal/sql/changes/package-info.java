/** Change notifications: the tables that commits have changed, and the listeners that wait for them. */
@NullMarked
package io.quorlite.internal.sql.changes;

import org.jspecify.annotations.NullMarked;
