/** System tests of real clusters that are created and changed through the CLI, under faults and load. */
@NullMarked
package io.quorlite.systemtests.cluster;

import org.jspecify.annotations.NullMarked;
