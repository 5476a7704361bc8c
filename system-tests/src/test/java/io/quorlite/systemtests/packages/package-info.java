/** Tests of operating system packages, in a disposable copy of this host. */
@NullMarked
package io.quorlite.systemtests.packages;

import org.jspecify.annotations.NullMarked;
