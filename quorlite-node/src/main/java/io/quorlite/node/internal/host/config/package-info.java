/**
 * The node's configuration, merged from options, environment variables, drop-in files, the main file and defaults. Each
 * value records its origin. Also the layout of the data directory.
 */
@NullMarked
package io.quorlite.node.internal.host.config;

import org.jspecify.annotations.NullMarked;
