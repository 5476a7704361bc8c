/** Forms and heals a cluster of identical nodes, such as the pods of a StatefulSet. */
@NullMarked
package io.quorlite.node.internal.cluster.replicas;

import org.jspecify.annotations.NullMarked;
