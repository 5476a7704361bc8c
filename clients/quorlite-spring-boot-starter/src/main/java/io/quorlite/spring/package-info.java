/** The Spring Boot starter. */
@NullMarked
package io.quorlite.spring;

import org.jspecify.annotations.NullMarked;
