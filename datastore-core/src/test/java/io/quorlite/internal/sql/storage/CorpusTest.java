package io.quorlite.internal.sql.storage;

import io.quorlite.jdbc.session.CorpusContract;
import io.quorlite.jdbc.session.SessionSource;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the SQL corpus on three members with an in-memory log. */
@Timeout(60)
@RealTime
@SafetyVerdict
@Full
class CorpusTest extends CorpusContract {
    @TempDir
    Path files;

    private InMemoryCluster group;

    @BeforeEach
    void start() throws Exception {
        group = new InMemoryCluster(files);
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Override
    protected List<SessionSource> members() {
        return group.sources();
    }
}
