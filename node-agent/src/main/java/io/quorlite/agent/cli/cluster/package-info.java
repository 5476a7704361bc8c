/** The commands that change a running cluster: members, tokens, certificates and upgrades. */
@NullMarked
package io.quorlite.agent.cli.cluster;

import org.jspecify.annotations.NullMarked;
