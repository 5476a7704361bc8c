/**
 * The agent's minimal HTTP client, its JSON encoding, and the common error body. The package is independent of specific
 * routes.
 */
@NullMarked
package io.quorlite.node.internal.support.http;

import org.jspecify.annotations.NullMarked;
