/** An SQL shell with dot commands, for any JDBC connection to SQLite. It does not depend on the node. */
@NullMarked
package io.quorlite.agent.sql.shell;

import org.jspecify.annotations.NullMarked;
