package io.quorlite.internal.kvstore.table;

import io.quorlite.internal.kvstore.KeySpaceContractTest;
import io.quorlite.internal.kvstore.StoreFixture;
import io.quorlite.internal.mvcc.KeySpace;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

class SqliteKeySpaceTest extends KeySpaceContractTest {
    @TempDir
    Path directory;

    private StoreFixture fixture;

    @BeforeEach
    void open() {
        fixture = new StoreFixture(directory.resolve("store.db"));
        fixture.store.begin();
    }

    @AfterEach
    void close() {
        fixture.commit();
        fixture.close();
    }

    @Override
    public KeySpace keySpace() {
        return fixture.store.keySpace();
    }
}
