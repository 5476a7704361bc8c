/** Clusters in one JVM, for tests. */
open module io.quorlite.testkit {
    requires transitive io.quorlite.datastore;
    requires static org.junit.jupiter.api;
    requires static org.jspecify;

    exports io.quorlite.testkit;
}
