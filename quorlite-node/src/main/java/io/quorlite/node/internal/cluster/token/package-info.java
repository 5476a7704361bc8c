/**
 * Join tokens. A token is one opaque string that gives a joining node the cluster's addresses, the public key hashes
 * (pins) of the cluster's CAs, and a secret that authorizes the join. The node uses the hashes to verify the cluster's
 * certificates.
 */
@NullMarked
package io.quorlite.node.internal.cluster.token;

import org.jspecify.annotations.NullMarked;
