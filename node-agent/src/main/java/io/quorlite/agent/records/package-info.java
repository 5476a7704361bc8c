/** The agent's access to the datastore: the JSON of its system records, and blocking waits for operations. */
@NullMarked
package io.quorlite.agent.records;

import org.jspecify.annotations.NullMarked;
