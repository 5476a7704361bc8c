/**
 * The agent's access to the datastore: the JSON encoding of the agent's system records (replicated cluster metadata),
 * and blocking waits for datastore operations.
 */
@NullMarked
package io.quorlite.node.internal.support.records;

import org.jspecify.annotations.NullMarked;
