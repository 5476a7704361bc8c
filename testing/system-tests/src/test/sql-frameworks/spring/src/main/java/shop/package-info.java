/** The Spring Data JPA application of {@code SqlFrameworksIT}. */
@NullMarked
package shop;

import org.jspecify.annotations.NullMarked;
