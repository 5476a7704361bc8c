/**
 * A loopback HTTP server, run by a command, that serves the status page to local browsers, which have no client
 * certificate.
 */
@NullMarked
package io.quorlite.agent.observe.page;

import org.jspecify.annotations.NullMarked;
