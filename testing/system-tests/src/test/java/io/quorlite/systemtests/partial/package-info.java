/** Tests of real nodes in network namespaces, whose links fail in part. */
@NullMarked
package io.quorlite.systemtests.partial;

import org.jspecify.annotations.NullMarked;
