package io.quorlite.systemtests.sql;

import io.quorlite.node.QuorliteNode;
import java.io.IOException;
import java.util.List;

/** Takes a database of the native extension sqlite-vec through every way back in. */
class VectorWaysBackIT extends SqlWaysBackIT {
    @Override
    List<SampleDatabase> samples() {
        return List.of(SampleDatabase.VECTORS);
    }

    @Override
    QuorliteNode.Builder configure(QuorliteNode.Builder node) throws IOException {
        return node.set("storage.sqlExtensions", VectorSearchIT.library().toString());
    }
}
