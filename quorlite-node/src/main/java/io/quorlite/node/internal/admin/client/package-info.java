/** The client with which commands and other nodes call a node's admin API. */
@NullMarked
package io.quorlite.node.internal.admin.client;

import org.jspecify.annotations.NullMarked;
