package com.example;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import java.nio.file.Path;

/** Greets, and remembers whom. */
public final class Greeter {
    private Greeter() {}

    /** @param args the data directory, and a name */
    public static void main(String[] args) throws Exception {
        try (Datastore store = Datastore.open(DatastoreConfig.inDirectory(Path.of(args[0])))) {
            store.put(Op.Put.of(Bytes.utf8("greeted/" + args[1]), Bytes.EMPTY)).join();
            KeyRange greeted = KeyRange.prefix(Bytes.utf8("greeted/"));
            store.range(Op.Range.of(greeted), ReadLevel.LINEARIZABLE)
                    .join()
                    .kvs()
                    .forEach(found -> System.out.println(found.key()));
        }
    }
}
