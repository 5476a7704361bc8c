/** The code that commands share: global options, admin API clients, confirmations, progress lines and error reports. */
@NullMarked
package io.quorlite.agent.cli.common;

import org.jspecify.annotations.NullMarked;
