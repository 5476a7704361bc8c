package io.quorlite.node;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ScalarFunction;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Futures;
import io.quorlite.node.internal.admin.api.CreateTokenRequest;
import io.quorlite.node.internal.admin.server.AdminCaller;
import io.quorlite.node.internal.cluster.replicas.Replicas;
import io.quorlite.node.internal.cluster.token.JoinToken;
import io.quorlite.node.internal.cluster.token.MalformedTokenException;
import io.quorlite.node.internal.embedded.EmbeddedAdvice;
import io.quorlite.node.internal.embedded.EmbeddedStart;
import io.quorlite.node.internal.embedded.TemporaryStart;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.runtime.Node;
import io.quorlite.node.internal.setup.StartRefusedException;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A node that runs inside this application: a {@link Datastore} with mutual TLS, join tokens, automatic voter
 * selection, compaction, backups, and the admin API that the {@code quorlite} command uses.
 *
 * <pre>{@code
 * try (QuorliteNode node = QuorliteNode.builder(dir).advertise("10.0.0.2").join(token).start()) {
 *     node.awaitReady(Duration.ofSeconds(30));
 *     DataSource shop = node.store().databases().dataSource("shop");
 * }
 * }</pre>
 *
 * <p>The node never exits the JVM, handles signals or configures logging. Thread-safe.
 */
public final class QuorliteNode implements AutoCloseable {
    private static final int SECRET_LENGTH_MIN = 32;
    private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(10);
    private static final long POLL_MILLIS = 20;

    private final DataFolder folder;
    private final Node node;
    private final boolean temporary;
    private final Datastore store;
    private final AtomicBoolean stopping = new AtomicBoolean();
    private final CompletableFuture<@Nullable Throwable> stopped = new CompletableFuture<>();

    private QuorliteNode(DataFolder folder, Node node, boolean temporary) {
        this.temporary = temporary;
        this.folder = folder;
        this.node = node;
        this.store = node.store().isolated();
    }

    /** Returns a builder of the node whose data is stored in {@code directory}. */
    public static Builder builder(Path directory) {
        return new Builder(new DataFolder(directory), false);
    }

    /**
     * Returns a builder of a single node for tests. The node needs no fixed port, and opens none on Linux.
     * {@link #close} deletes its data. It never joins a cluster, and ignores the settings for addresses and backups.
     */
    public static Builder temporary() {
        Path directory = Path.of(System.getProperty("java.io.tmpdir"), "quorlite-" + UUID.randomUUID());
        return new Builder(new DataFolder(directory), true);
    }

    /** Returns the store. Its requests wait for a leader, up to the request timeout. */
    public Datastore store() {
        return store;
    }

    /**
     * Waits until a linearizable read succeeds on this node, which needs a quorum.
     *
     * @throws TimeoutException if no read succeeds in time. The node keeps running
     * @throws IOException if the node has stopped
     */
    public void awaitReady(Duration timeout) throws IOException, InterruptedException, TimeoutException {
        long startNanos = System.nanoTime();
        long left = TimeUnit.MILLISECONDS.convert(timeout);
        while (!node.isReady(left)) {
            if (stopping.get()) {
                throw new IOException("the node in " + folder.root() + " has stopped", stopped.join());
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            left = TimeUnit.MILLISECONDS.convert(timeout.minusNanos(System.nanoTime() - startNanos));
            if (left <= 0) {
                throw new TimeoutException("the node is not ready after " + timeout.toMillis()
                        + " ms, because it has no quorum or is catching up; see: "
                        + EmbeddedAdvice.worded(Advice.of(Step.of("status")), folder));
            }
        }
    }

    /**
     * Creates a token for {@link Builder#join}, as {@code quorlite add-node} does. Keep the token secret: a node that
     * joins has all data. Blocks.
     *
     * @param uses the number of nodes that may join with the token
     * @throws IOException if the cluster has no quorum
     * @throws IllegalArgumentException if an argument is out of range
     * @throws IllegalStateException if the node is temporary
     */
    public String createJoinToken(Duration lifetime, int uses) throws IOException {
        if (temporary) {
            throw new IllegalStateException(
                    "a temporary node has no ports, so no node can join it; use QuorliteNode.builder");
        }
        try {
            var request = new CreateTokenRequest(lifetime.toSeconds(), uses, null, null, "created by the application");
            return node.joins().createToken(request, AdminCaller.LOCAL).token();
        } catch (AgentException e) {
            throw translate(e);
        }
    }

    /**
     * Returns a future that completes after the node has released its directory and ports: with null after
     * {@link #close}, or with the error that stopped the node, such as its removal from the cluster.
     */
    public CompletableFuture<Void> terminated() {
        return stopped.thenCompose(failure -> failure == null
                ? CompletableFuture.<Void>completedFuture(null)
                : CompletableFuture.<Void>failedFuture(failure));
    }

    /**
     * Transfers this node's leadership and vote if another node can take them, uploads the last changes to the
     * continuous backup, and stops the node. Blocks, even if interrupted. Idempotent.
     */
    @Override
    public void close() {
        stop(null, true);
        var unused = stopped.join();
    }

    /** Stops the node on a new thread, because the caller may be a thread that stopping waits for. */
    private void stop(@Nullable Throwable failure, boolean handOver) {
        if (stopping.getAndSet(true)) {
            return;
        }
        DaemonThreads.start("quorlite-stop", () -> {
            try (store;
                    node) {
                if (handOver) {
                    node.store().handOver(HANDOVER_TIMEOUT).join();
                }
            } finally {
                if (temporary) {
                    TemporaryStart.delete(folder);
                }
                stopped.complete(failure);
            }
        });
    }

    private static IOException translate(AgentException error) {
        if (error.kind() == ErrorKind.USAGE) {
            throw new IllegalArgumentException(error.text().toString(), error);
        }
        return new IOException(error.text().toString(), error);
    }

    /**
     * The settings of a node. A first start needs {@link #init}, {@link #join} or {@link #replicas}. Not thread-safe.
     */
    public static final class Builder {
        private final DataFolder folder;
        private final boolean temporary;
        private final Map<SettingKey, String> settings = new EnumMap<>(SettingKey.class);
        private Consumer<DatastoreConfig.Builder> sql = config -> {};
        private @Nullable JoinToken token;
        private boolean init;
        private int replicas;
        private String secret = "";

        private Builder(DataFolder folder, boolean temporary) {
            this.temporary = temporary;
            this.folder = folder;
        }

        /**
         * Sets the node's name, which is unique in the cluster and cannot change. Default: the host name, or {@code n2}
         * for the address 127.0.0.2.
         */
        public Builder name(String name) {
            return set("name", name);
        }

        /**
         * Sets the IP address or host name at which other nodes reach this node, on the ports 2380 and 2382 by default.
         * Default: 127.0.0.1.
         */
        public Builder advertise(String host) {
            return set("advertise.host", host);
        }

        /**
         * Creates a new cluster if the directory has no node. Use it for one node, and only for its first deployment.
         * After the loss of its directory, that node refuses to start if a former peer dials it within 1.5 s, and
         * otherwise creates a second, empty cluster.
         */
        public Builder init() {
            init = true;
            return this;
        }

        /**
         * Makes this one of several identical instances that form and heal their cluster automatically, like the pods
         * of a StatefulSet. Their advertised hosts differ only in the ordinal, as in {@code shop-0.shop}, and they have
         * the same ports. They also listen on the admin port plus 2.
         *
         * <p>{@link #start} waits, without a time limit, until an instance without data has joined. The first instance
         * founds the cluster only after all others have reported that they are empty, and restores the continuous
         * backup if there is one.
         *
         * @param count the number of instances, from 1 to 7
         * @param secret at least 32 random characters. Any process that has the secret can join, and so read all data
         */
        public Builder replicas(int count, String secret) {
            if (count < 1 || count > Replicas.MAX || secret.strip().length() < SECRET_LENGTH_MIN) {
                throw new IllegalArgumentException("replicas need a count from 1 to " + Replicas.MAX
                        + " and a secret of at least " + SECRET_LENGTH_MIN + " random characters, but got " + count
                        + " and " + secret.strip().length() + " characters");
            }
            this.replicas = count;
            this.secret = secret.strip();
            return this;
        }

        /**
         * Joins the cluster that issued {@code token} if the directory has no node. A later start only checks that the
         * token belongs to the node's cluster.
         *
         * @throws IllegalArgumentException if the token is malformed
         */
        public Builder join(String token) {
            try {
                this.token = JoinToken.parse(token.strip());
            } catch (MalformedTokenException e) {
                throw new IllegalArgumentException("invalid join token: " + e.getMessage(), e);
            }
            return this;
        }

        /**
         * Sets a key of the node's configuration, such as {@code backup.continuous.target}, and overrides the
         * configuration files. The etcd and JDBC port is closed unless {@code listen.client} is set.
         *
         * @throws IllegalArgumentException if the key is unknown, or does not apply to an embedded node
         */
        public Builder set(String key, String value) {
            settings.put(EmbeddedStart.key(key), Objects.requireNonNull(value, key));
            return this;
        }

        /** Adds an SQL function, as {@link DatastoreConfig.Builder#sqlFunction} does. */
        public Builder sqlFunction(String name, int argumentCount, boolean deterministic, ScalarFunction body) {
            sql = sql.andThen(config -> config.sqlFunction(name, argumentCount, deterministic, body));
            return this;
        }

        /** Adds an SQL collation, as {@link DatastoreConfig.Builder#sqlCollation} does. */
        public Builder sqlCollation(String name, Comparator<String> order) {
            sql = sql.andThen(config -> config.sqlCollation(name, order));
            return this;
        }

        /**
         * Starts the node. A join waits until the cluster has admitted the node; a restart does not wait for a quorum.
         *
         * @throws IOException if the directory or a port is unusable, or the join fails
         * @throws IllegalArgumentException if the settings are invalid
         * @throws IllegalStateException if a library on the class path is too old
         */
        public QuorliteNode start() throws IOException, InterruptedException {
            if (init ? token != null || replicas > 0 : token != null && replicas > 0) {
                throw new IllegalArgumentException(
                        "a node has one way to find its cluster; call only one of init(), join() and replicas()");
            }
            try {
                var start = new EmbeddedStart(folder, Map.copyOf(settings), init, token, replicas, secret, sql);
                QuorliteNode started =
                        new QuorliteNode(folder, temporary ? TemporaryStart.start(start) : start.start(), temporary);
                var unused = started.node
                        .ended()
                        .whenComplete((closed, failure) ->
                                started.stop(failure == null ? null : Futures.unwrap(failure), false));
                return started;
            } catch (StartRefusedException e) {
                throw EmbeddedAdvice.explain(e);
            } catch (AgentException e) {
                throw translate(e);
            } catch (NoClassDefFoundError | IncompatibleClassChangeError e) {
                String place = e.getStackTrace().length == 0 ? "" : " in " + e.getStackTrace()[0].getClassName();
                throw new IllegalStateException(
                        "a library on the class path is too old for Quorlite, or its jars differ in version (" + e
                                + place + "); give all its jars the version that quorlite-node's POM selects",
                        e);
            }
        }
    }
}
