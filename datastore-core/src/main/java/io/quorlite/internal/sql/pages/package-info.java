/**
 * The only code that knows SQLite's file formats: the database header, the WAL and the wal-index. Start with
 * {@link io.quorlite.internal.sql.pages.PageStore}. The formats are documented at https://sqlite.org/fileformat2.html
 * and https://sqlite.org/walformat.html.
 */
@NullMarked
package io.quorlite.internal.sql.pages;

import org.jspecify.annotations.NullMarked;
