/**
 * Dedicated event loops. A dedicated loop serves one JDBC connection, so its thread may run that connection's SQL calls
 * itself, and a call wakes no second thread. While a call is slow, a shared event loop does the connection's I/O.
 */
@NullMarked
package io.quorlite.server.internal.loop;

import org.jspecify.annotations.NullMarked;
