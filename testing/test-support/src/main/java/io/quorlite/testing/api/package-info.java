/** The tool that records a release's API for japicmp. {@code docs/development/releasing.md} shows how to run it. */
@NullMarked
package io.quorlite.testing.api;

import org.jspecify.annotations.NullMarked;
