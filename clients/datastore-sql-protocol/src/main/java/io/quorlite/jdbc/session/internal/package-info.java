/**
 * Code that the driver and the server share: parsing of JDBC URLs and SQL strings, loading of PEM files, binary
 * encoding, and the service interface through which the driver finds a database.
 */
@NullMarked
package io.quorlite.jdbc.session.internal;

import org.jspecify.annotations.NullMarked;
