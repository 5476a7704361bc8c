package io.quorlite.testkit.sql.orm;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.testing.Full;
import io.quorlite.testing.Seeds;
import io.quorlite.testkit.sql.orm.values.ValueProperty;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link ValueProperty} on an embedded database. {@code SpringDataIT} also runs it on a remote one. */
@Full
class ValuePropertyTest {
    @Test
    void valuesComeBackInAnotherZoneAndCompareAsOnH2(@TempDir Path folder) throws Exception {
        try (Datastore store = Datastore.open(DatastoreConfig.inDirectory(folder))) {
            for (long seed : Seeds.take(10)) {
                assertThat(ValueProperty.check(store.databases().dataSource("app"), seed))
                        .isEmpty();
            }
        }
    }
}
