/**
 * Checkers that take the order of writes from the store's revisions. Watch events are merged and replayed into one log,
 * which every response, watch and lease must match.
 */
@NullMarked
package io.quorlite.faults.checkers.revisions;

import org.jspecify.annotations.NullMarked;
