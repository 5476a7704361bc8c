/**
 * The code that reads what earlier releases have stored, and that this release no longer writes. Only the hooks that
 * {@code ArchitectureTest} lists may import these packages. Each format has a fixture in the tests' package
 * {@code io.quorlite.datastore.releases}.
 */
@NullMarked
package io.quorlite.internal.migration;

import org.jspecify.annotations.NullMarked;
