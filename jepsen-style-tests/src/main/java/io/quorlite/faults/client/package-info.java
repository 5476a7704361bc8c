/**
 * Recording clients: raw gRPC stubs without retries, which log every call, its outcome and every watch message to the
 * history.
 */
@NullMarked
package io.quorlite.faults.client;

import org.jspecify.annotations.NullMarked;
