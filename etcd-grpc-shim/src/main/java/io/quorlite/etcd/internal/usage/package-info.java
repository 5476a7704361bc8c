/**
 * Counts clients' requests by user, address and key, and logs slow requests. A key's <em>directory</em> is the key up
 * to and including its last slash.
 */
@NullMarked
package io.quorlite.etcd.internal.usage;

import org.jspecify.annotations.NullMarked;
