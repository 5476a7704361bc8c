/** A real S3-compatible server for tests, and a relay that makes it fail. */
@NullMarked
package io.quorlite.testing.s3;

import org.jspecify.annotations.NullMarked;
