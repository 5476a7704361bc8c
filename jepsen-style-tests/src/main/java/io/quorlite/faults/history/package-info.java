/**
 * The history of a run: every call, watch message, fault and election, stored as JSON lines. This package does not
 * depend on the store under test, so checkers cannot inherit its bugs.
 */
@NullMarked
package io.quorlite.faults.history;

import org.jspecify.annotations.NullMarked;
