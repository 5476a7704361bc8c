/**
 * Tests of the Debian package, in a disposable copy of this host, of the container image, and of the arm64 archive
 * under emulation.
 */
@NullMarked
package io.quorlite.systemtests.packages;

import org.jspecify.annotations.NullMarked;
