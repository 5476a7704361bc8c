package io.quorlite.node.internal.runtime;

import io.quorlite.datastore.internal.MemberStore;
import java.io.IOException;

/** The host of a node in a test's JVM. */
final class NoHosting implements Hosting {
    @Override
    public void opened(MemberStore store) throws IOException {}

    @Override
    public void stop() {
        throw new UnsupportedOperationException("a test's JVM must not stop");
    }
}
