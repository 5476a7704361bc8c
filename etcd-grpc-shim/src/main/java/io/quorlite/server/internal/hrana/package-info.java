/**
 * libSQL's Hrana protocol with JSON, over HTTP and WebSockets, in versions 1 to 3. A <em>stream</em> is an SQL session
 * that spans requests. Each HTTP response carries a <em>baton</em>, which the client sends to continue the stream. A
 * stream is <em>portable</em> while its baton records all its state; any node can then <em>resume</em> the stream in a
 * new session.
 */
@NullMarked
package io.quorlite.server.internal.hrana;

import org.jspecify.annotations.NullMarked;
