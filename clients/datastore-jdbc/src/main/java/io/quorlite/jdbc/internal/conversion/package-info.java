/**
 * The conversion of dates that sqlite-jdbc's date classes stored to the form {@code utc}. A <em>candidate</em> is a
 * column that may hold dates. A <em>rule</em> is the user's statement of what a column means.
 * {@link io.quorlite.jdbc.internal.conversion.ConversionRun} surveys the candidates and rewrites the tables, in one
 * transaction.
 */
@NullMarked
package io.quorlite.jdbc.internal.conversion;

import org.jspecify.annotations.NullMarked;
