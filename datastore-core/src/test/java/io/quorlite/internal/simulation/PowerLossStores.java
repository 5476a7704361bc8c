package io.quorlite.internal.simulation;

import io.quorlite.internal.kvstore.SqliteStores;
import io.quorlite.internal.kvstore.Store;
import io.quorlite.internal.storage.bundle.Bundle;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Creates SQLite stores that lose unpersisted changes in a simulated power loss, so that the log is replayed onto an
 * older database. One thread at a time saves a store.
 */
public final class PowerLossStores implements Store.Factory {
    @Override
    public Store open(Path file, int readConnections, Consumer<Throwable> fatal) throws IOException {
        Store real = SqliteStores.FACTORY.open(file, readConnections, fatal);
        keep(real, file);
        return (Store) Proxy.newProxyInstance(
                Store.class.getClassLoader(), new Class<?>[] {Store.class}, (proxy, method, arguments) -> {
                    try {
                        Object result = method.invoke(real, arguments);
                        if (method.getName().equals("persist")) {
                            keep(real, file);
                        }
                        return result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @Override
    public void install(Path copy, Path file, Throttle throttle) throws IOException {
        SqliteStores.FACTORY.install(copy, file, throttle);
    }

    @Override
    public Bundle appendedDatabases(Path copy) throws IOException {
        return SqliteStores.FACTORY.appendedDatabases(copy);
    }

    @Override
    public List<SystemRecord> records(Path copy) throws IOException {
        return SqliteStores.FACTORY.records(copy);
    }

    /** Saves the store's current contents as its durable state. */
    private synchronized void keep(Store store, Path file) throws IOException {
        Path next = file.resolveSibling("persisting");
        Files.deleteIfExists(next);
        store.copyTo(next);
        Files.move(next, persisted(file), StandardCopyOption.REPLACE_EXISTING);
    }

    /** Simulates a power loss: reverts {@code file} to its durable state, except in a random quarter of the calls. */
    public void losePower(Path file, Random random) throws IOException {
        if (random.nextInt(4) != 0 && Files.exists(persisted(file))) {
            Files.deleteIfExists(file.resolveSibling(file.getFileName() + "-wal"));
            Files.deleteIfExists(file.resolveSibling(file.getFileName() + "-shm"));
            Files.copy(persisted(file), file, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private static Path persisted(Path file) {
        return file.resolveSibling("persisted");
    }
}
