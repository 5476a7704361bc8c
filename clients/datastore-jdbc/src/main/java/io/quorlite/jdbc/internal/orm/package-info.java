/**
 * The dialects for Hibernate and Spring Data JDBC. Only those frameworks load this package, so the driver needs
 * neither.
 *
 * <p>SQLite has no date or decimal type, and ignores the case only of ASCII letters. The Hibernate dialect therefore
 * translates such expressions to the server's {@code quorlite_*} functions, which compute in Java. Loading and saving
 * an entity needs none of them, except for a generated timestamp.
 *
 * <p>One binary serves Hibernate 6.6 and 7. It must not name a type that moved between them, such as
 * {@code TemporalUnit}.
 */
@NullMarked
package io.quorlite.jdbc.internal.orm;

import org.jspecify.annotations.NullMarked;
