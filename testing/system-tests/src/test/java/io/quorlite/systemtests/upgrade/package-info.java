/** Tests of rolling upgrades, including the upgrade from the previous release. */
@NullMarked
package io.quorlite.systemtests.upgrade;

import org.jspecify.annotations.NullMarked;
