/**
 * The deterministic state machine. It applies committed commands through the storage interfaces and produces results
 * and events.
 */
@NullMarked
package io.quorlite.internal.statemachine;

import org.jspecify.annotations.NullMarked;
