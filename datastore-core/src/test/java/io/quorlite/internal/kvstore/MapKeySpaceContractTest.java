package io.quorlite.internal.kvstore;

import io.quorlite.internal.mvcc.KeySpace;
import io.quorlite.internal.mvcc.MapKeySpace;

/** Runs the {@link KeySpace} contract tests against the in-memory reference model. */
class MapKeySpaceContractTest extends KeySpaceContractTest {
    private final KeySpace keys = new MapKeySpace();

    @Override
    public KeySpace keySpace() {
        return keys;
    }
}
