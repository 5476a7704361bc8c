/**
 * The temporary cluster and workload of {@code node-agent demo}. Its processes and files last only as long as the
 * command.
 */
@NullMarked
package io.quorlite.agent.support.demo;

import org.jspecify.annotations.NullMarked;
