/**
 * The node's configuration, merged from options, environment variables, drop-in files, the main file and defaults. Each
 * value records its origin. Also the directories that the agent uses: the data directory and temporary directories.
 */
@NullMarked
package io.quorlite.agent.host.config;

import org.jspecify.annotations.NullMarked;
