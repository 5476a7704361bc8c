/**
 * The node process and its command line. {@code DESIGN.md} in this directory describes the packages and the direction
 * of their imports.
 */
@NullMarked
package io.quorlite.agent;

import org.jspecify.annotations.NullMarked;
