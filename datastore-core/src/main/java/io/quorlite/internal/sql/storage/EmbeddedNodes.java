package io.quorlite.internal.sql.storage;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.SessionSource;
import io.quorlite.jdbc.session.internal.DatabaseUrl;
import io.quorlite.jdbc.session.internal.SessionProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The registry of the nodes in this process, which resolves embedded JDBC URLs by node name. Thread-safe. */
public final class EmbeddedNodes implements SessionProvider {
    /** A node that provides SQL databases. */
    public interface Node {
        String name();

        /**
         * Returns a source of sessions for a database.
         *
         * @param create whether the first connection creates the database if it does not exist
         */
        SessionSource source(String database, boolean create);
    }

    private static final String CREATE = "create";

    private static final List<Node> RUNNING = new CopyOnWriteArrayList<>();

    /** Registers a node. If several nodes have the same name, a URL with that name fails as ambiguous. */
    public static void add(Node node) {
        RUNNING.add(node);
    }

    public static void remove(Node node) {
        RUNNING.remove(node);
    }

    @Override
    public @Nullable SessionSource find(DatabaseUrl url) throws SessionException {
        if (!url.embedded()) {
            return null;
        }
        DatabaseUrl.requireKnown(url.options());
        String name = url.nodes().get(0);
        List<Node> running = new ArrayList<>(RUNNING);
        running.removeIf(node -> !node.name().equals(name));
        if (running.size() != 1) {
            throw new SessionException(
                    Condition.UNREACHABLE, running.isEmpty() ? notFoundMessage(name) : ambiguousMessage(running));
        }
        return running.get(0).source(url.database(), isCreating(url));
    }

    private static String notFoundMessage(String name) {
        String others = RUNNING.stream().map(Node::name).distinct().sorted().collect(Collectors.joining(", "));
        return "no node named \"" + name + "\" is running in this process"
                + (others.isEmpty() ? ", nor is any other node" : "; running nodes: " + others);
    }

    private static String ambiguousMessage(List<Node> running) {
        return running.size() + " nodes in this process are named \""
                + running.get(0).name()
                + "\"; give each a unique name, or get the DataSource from the node's Datastore";
    }

    private static boolean isCreating(DatabaseUrl url) {
        String create = url.options().getOrDefault(CREATE, "true");
        if (!create.equals("true") && !create.equals("false")) {
            throw new IllegalArgumentException("create must be true or false, not \"" + create + "\"");
        }
        return create.equals("true");
    }
}
