/** The cluster under test: its processes, links, disks and clients. */
@NullMarked
package io.quorlite.faults.cluster;

import org.jspecify.annotations.NullMarked;
