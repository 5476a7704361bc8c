/**
 * Join tokens. A token is one opaque string that gives a joining node the cluster's addresses, the CA pins to verify it
 * with, and a secret that authorizes the join.
 */
@NullMarked
package io.quorlite.agent.token;

import org.jspecify.annotations.NullMarked;
