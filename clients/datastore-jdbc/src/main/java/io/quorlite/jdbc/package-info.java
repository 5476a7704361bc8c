/**
 * The JDBC driver for replicated SQLite databases. Applications start with {@link io.quorlite.jdbc.QuorliteDataSource}.
 * Each connection accesses its database through a {@link io.quorlite.jdbc.session.Session}.
 */
@NullMarked
package io.quorlite.jdbc;

import org.jspecify.annotations.NullMarked;
