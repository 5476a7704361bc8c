/**
 * The interface between JDBC and a replicated database: {@link io.quorlite.jdbc.session.Session}. Its implementations,
 * whether in-process or remote, do not depend on JDBC, and its callers know nothing about consensus.
 */
@NullMarked
package io.quorlite.jdbc.session;

import org.jspecify.annotations.NullMarked;
