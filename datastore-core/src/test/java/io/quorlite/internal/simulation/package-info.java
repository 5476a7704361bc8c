/**
 * The infrastructure of deterministic simulations: seeded, single-threaded virtual time, and an in-memory store that
 * can crash on demand.
 */
@NullMarked
package io.quorlite.internal.simulation;

import org.jspecify.annotations.NullMarked;
