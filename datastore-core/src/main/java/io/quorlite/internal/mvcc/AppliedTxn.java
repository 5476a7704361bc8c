package io.quorlite.internal.mvcc;

import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.TxnResult;
import java.util.List;

/**
 * The outcome of an applied transaction.
 *
 * @param events the changes in revision order, without previous versions; empty if nothing changed
 */
public record AppliedTxn(TxnResult result, List<KeyEvent> events) {}
