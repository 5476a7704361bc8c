package io.quorlite.datastore.releases;

import io.quorlite.testing.Directories;
import java.io.IOException;
import java.nio.file.Path;

/** The files that earlier releases wrote, in the test resources below {@code golden}. */
final class Fixtures {
    private Fixtures() {}

    static void unzip(String name, Path into) throws IOException {
        Directories.unzip(Fixtures.class, "/golden/" + name, into);
    }
}
