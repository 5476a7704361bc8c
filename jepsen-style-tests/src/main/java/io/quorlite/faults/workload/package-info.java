/** The client workloads that run during faults. Each makes different guarantees checkable. */
@NullMarked
package io.quorlite.faults.workload;

import org.jspecify.annotations.NullMarked;
