/** The seeded simulation of a cluster's life, with its hosts, its operator and its verdicts. */
@NullMarked
package io.quorlite.systemtests.life;

import org.jspecify.annotations.NullMarked;
