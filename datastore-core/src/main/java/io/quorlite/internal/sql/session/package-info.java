/** The state of one client's SQL session on this member: its transaction, savepoints and open cursors. */
@NullMarked
package io.quorlite.internal.sql.session;

import org.jspecify.annotations.NullMarked;
