package io.quorlite.internal.simulation;

import io.quorlite.internal.kvstore.Store;
import io.quorlite.internal.storage.sqlite.Throttle;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** The databases of all simulated members, keyed by file path. Not thread-safe. */
public final class MapStores implements Store.Factory {
    private final Map<Path, StoreJournal> files = new TreeMap<>();
    private final UnaryOperator<Store> harm;

    /** @param harm wraps each opened store, to inject a defect */
    public MapStores(UnaryOperator<Store> harm) {
        this.harm = harm;
    }

    @Override
    public Store open(Path file, int readConnections, Consumer<Throwable> fatal) {
        return harm.apply(new MapStore(files.computeIfAbsent(file, made -> new StoreJournal()), this));
    }

    @Override
    public void install(Path copy, Path file, Throttle throttle) throws IOException {
        StoreJournal received = files.remove(copy);
        if (received == null) {
            throw new IOException("no copy " + copy);
        }
        files.put(file, received);
    }

    void put(Path file, StoreJournal content) {
        files.put(file, content);
    }

    /** Simulates a power failure for the database {@code file}, and returns its applied index afterwards. */
    public long losePower(Path file, Random random) {
        StoreJournal journal = files.computeIfAbsent(file, made -> new StoreJournal());
        journal.losePower(random);
        return journal.lastAppliedIndex();
    }
}
