/** Tags and helpers for the tests of all modules. {@code CONTRIBUTING.md} describes which command runs which tag. */
@NullMarked
package io.quorlite.testing;

import org.jspecify.annotations.NullMarked;
