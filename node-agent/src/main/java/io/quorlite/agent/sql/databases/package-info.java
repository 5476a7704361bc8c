/**
 * Imports a SQLite file into one of the cluster's SQL databases over any JDBC connection, and verifies the result. Does
 * not depend on the node.
 */
@NullMarked
package io.quorlite.agent.sql.databases;

import org.jspecify.annotations.NullMarked;
