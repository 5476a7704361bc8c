/** Acceptance tests of SQL databases with application frameworks and their migration tools. */
@NullMarked
package io.quorlite.systemtests.sql;

import org.jspecify.annotations.NullMarked;
