/** The types, keywords and capabilities of SQLite that the driver's metadata reports. */
@NullMarked
package io.quorlite.jdbc.internal.metadata;

import org.jspecify.annotations.NullMarked;
