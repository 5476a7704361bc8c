/**
 * The dialects for Hibernate and Spring Data JDBC. Only those frameworks load this package, so the driver needs
 * neither.
 *
 * <p>One binary serves Hibernate 6.6 and 7. It must not name a type that moved between them, such as
 * {@code TemporalUnit}.
 */
@NullMarked
package io.quorlite.jdbc.internal.orm;

import org.jspecify.annotations.NullMarked;
