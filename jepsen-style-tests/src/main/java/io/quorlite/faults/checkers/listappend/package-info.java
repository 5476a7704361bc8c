/**
 * Strict serializability checking of transactions that read lists and append to them, by cycle search as in Elle
 * (Kingsbury and Alvaro, 2020). Lists are append-only, so reads reveal the version order.
 */
@NullMarked
package io.quorlite.faults.checkers.listappend;

import org.jspecify.annotations.NullMarked;
