package io.quorlite.history;

import io.quorlite.mvcc.KeySpace;
import io.quorlite.mvcc.MapKeySpace;

/** Runs the {@link KeySpace} contract tests against the in-memory reference model. */
class MapKeySpaceContractTest extends KeySpaceContractTest {
    private final KeySpace keys = new MapKeySpace();

    @Override
    KeySpace keySpace() {
        return keys;
    }
}
