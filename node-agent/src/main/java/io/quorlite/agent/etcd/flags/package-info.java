/** etcd's flags, and their sources: the command line, the environment and the configuration file. */
@NullMarked
package io.quorlite.agent.etcd.flags;

import org.jspecify.annotations.NullMarked;
