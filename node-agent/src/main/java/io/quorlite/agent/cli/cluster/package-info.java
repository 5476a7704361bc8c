/** The commands that show and change a running cluster: members, tokens, certificates, upgrades and recovery. */
@NullMarked
package io.quorlite.agent.cli.cluster;

import org.jspecify.annotations.NullMarked;
