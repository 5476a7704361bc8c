/**
 * The driver's implementations of JDBC's connection, statement, result set and metadata interfaces, on top of a
 * {@link io.quorlite.jdbc.session.Session}.
 */
@NullMarked
package io.quorlite.jdbc.internal;

import org.jspecify.annotations.NullMarked;
