package io.quorlite.jdbc.frameworks;

import io.quorlite.jdbc.session.PlainSessionSource;
import io.quorlite.jdbc.session.SessionSource;
import java.nio.file.Path;

/**
 * A base class for tests of a framework's everyday operations. They run on plain SQLite here, and on a cluster in the
 * test kit's module.
 */
public abstract class FrameworkTest {
    /** Returns an empty database. */
    protected SessionSource database(Path temp) {
        return new PlainSessionSource(temp.resolve("test.db"));
    }
}
