package io.quorlite.jdbc.session;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/** Runs the session contract against the reference implementation. */
class SqliteSessionTest extends SessionContract {
    @TempDir
    private Path temp;

    @Override
    protected SessionSource database() {
        return new PlainSessionSource(temp.resolve("test.db"));
    }
}
