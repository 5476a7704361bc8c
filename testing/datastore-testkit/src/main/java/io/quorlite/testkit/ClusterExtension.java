package io.quorlite.testkit;

import io.quorlite.datastore.DatastoreConfig;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A {@link TestCluster} for JUnit's {@code @RegisterExtension}. In an instance field, each test gets a new cluster. In
 * a static field, which is faster, all tests of the class share one cluster and its data. Before each test, partitions
 * are then healed and stopped members restarted.
 */
public final class ClusterExtension extends TestCluster
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    private int classes; // the number of running test classes that share the cluster: one class and its nested classes

    private ClusterExtension(int size, UnaryOperator<DatastoreConfig.Builder> settings) {
        super(size, settings);
    }

    /** Returns an extension for a cluster of three members with default settings. */
    public static ClusterExtension ofThree() {
        return of(3, settings -> settings);
    }

    /**
     * Returns an extension for a cluster of the given size.
     *
     * @param size the number of members, from 1 to 9
     * @param settings customizes each member's configuration, as in {@link TestCluster#start(int, UnaryOperator)}
     */
    public static ClusterExtension of(int size, UnaryOperator<DatastoreConfig.Builder> settings) {
        return new ClusterExtension(size, settings);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        if (classes++ == 0) {
            start();
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        if (classes > 0) {
            restore();
        } else {
            start();
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (classes == 0) {
            close();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (--classes == 0) {
            close();
        }
    }
}
