package io.quorlite.systemtests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.systemtests.fixture.FormerBuild;
import java.io.IOException;
import java.net.URLClassLoader;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.Properties;

/** The JDBC driver of an earlier release, in a class loader of its own. */
final class FormerDriver implements AutoCloseable {
    private final URLClassLoader libraries;

    FormerDriver(FormerBuild release) throws IOException {
        libraries = release.libraries();
    }

    Connection connect(String url) throws ReflectiveOperationException, SQLException {
        ClassLoader original = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(libraries); // the driver finds its transport as a service
        try {
            Connection connection = libraries
                    .loadClass("io.quorlite.jdbc.QuorliteDriver")
                    .asSubclass(Driver.class)
                    .getConstructor()
                    .newInstance()
                    .connect(url, new Properties());
            assertThat(connection.getClass().getClassLoader()).isSameAs(libraries);
            return connection;
        } finally {
            Thread.currentThread().setContextClassLoader(original);
        }
    }

    @Override
    public void close() throws IOException {
        libraries.close();
    }
}
