/** The errors, resource limits and log positions that all SQL packages share. */
@NullMarked
package io.quorlite.internal.sql.common;

import org.jspecify.annotations.NullMarked;
