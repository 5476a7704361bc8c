/**
 * A small correct store and generators of histories. The checkers must accept these histories, and reject them after an
 * error is injected.
 */
@NullMarked
package io.quorlite.faults.simulation;

import org.jspecify.annotations.NullMarked;
