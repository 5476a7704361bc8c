/**
 * The join protocol: the checks and records with which the cluster admits a new node, the rollback of joins that do not
 * complete, and the joining node's client. The exchange is one HTTPS request, {@code POST /v1/join}.
 */
@NullMarked
package io.quorlite.node.internal.cluster.join;

import org.jspecify.annotations.NullMarked;
