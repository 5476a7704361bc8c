/**
 * The in-memory table of system records (replicated cluster metadata), and the format of the records that describe the
 * SQL databases. Does no I/O.
 */
@NullMarked
package io.quorlite.internal.system;

import org.jspecify.annotations.NullMarked;
