/** The faults, and the seeded schedule that injects and heals them. */
@NullMarked
package io.quorlite.faults.nemesis;

import org.jspecify.annotations.NullMarked;
