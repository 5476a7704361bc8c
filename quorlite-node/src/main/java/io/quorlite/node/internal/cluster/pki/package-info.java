/**
 * The cluster's public key infrastructure: the CA, each node's certificate files, trust and revocation, and online
 * certificate renewal and CA rotation. A leaf certificate's private key never leaves the node that generated it; the
 * CA's private key is replicated in encrypted form.
 */
@NullMarked
package io.quorlite.node.internal.cluster.pki;

import org.jspecify.annotations.NullMarked;
