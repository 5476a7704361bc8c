/** The table of system records, and the records that name the SQL databases. Does no I/O. */
@NullMarked
package io.quorlite.internal.system;

import org.jspecify.annotations.NullMarked;
