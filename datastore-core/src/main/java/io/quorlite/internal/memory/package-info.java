/** The memory limits that follow from the JVM's maximum heap. */
@NullMarked
package io.quorlite.internal.memory;

import org.jspecify.annotations.NullMarked;
