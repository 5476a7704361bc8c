package io.quorlite.internal.storage.files;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** The entries of a data directory. ARCHITECTURE.md describes each one. Released names never change. */
public enum DataFile {
    VERSION("VERSION", Scope.STORE),
    IDENTITY("identity", Scope.STORE),
    FORMER_IDENTITY("identity.before-*", Scope.STORE),
    CORRUPT_IDENTITY("identity.damaged", Scope.STORE),
    RAFT("raft", Scope.STORE),
    REBUILT_RAFT("raft.new", Scope.STORE),
    CORRUPT_RAFT("raft.damaged-*", Scope.STORE),
    DATABASES("db", Scope.STORE),
    STAGING("staging", Scope.STORE),
    FOUNDING("founding", Scope.STORE),
    RESERVE("reserve", Scope.TRACE),
    REMOVED("removed", Scope.TRACE),
    PEERS("peers", Scope.TRACE),
    CLUSTER_OVER("cluster-over", Scope.TRACE),
    CLUSTER_SETTINGS("backup-settings", Scope.TRACE),
    ETCD_COMMAND("etcd-command", Scope.TRACE),
    LAST_GOOD_CONFIG("config.last-good", Scope.MEMBER),
    BACKUPS("backups", Scope.MEMBER),
    UPGRADE("upgrade", Scope.MEMBER),
    COPY_RECEIPT("copy-*", Scope.MEMBER),
    ETCD_TAKEOVER("etcd-takeover", Scope.MEMBER),
    RETIRED_ETCD("etcd-before-takeover", Scope.MEMBER),
    CONFIG("config.yaml", Scope.HOST),
    CONFIG_DROP_INS("config.d", Scope.HOST),
    PKI("pki", Scope.HOST),
    JOIN_TICKET("joining", Scope.HOST),
    REJOIN_TOKEN("rejoin", Scope.HOST),
    RESTORING("restoring", Scope.HOST),
    EMBEDDED("embedded", Scope.HOST),
    FORCE_NEW_CLUSTER("force-new-cluster", Scope.HOST),
    ETCD_FLAGS("etcd-flags", Scope.HOST),
    ETCD_MEMBER("member", Scope.HOST),
    SELF_SIGNED("fixtures", Scope.HOST),
    MEMORY("memory", Scope.HOST),
    RUN("run", Scope.HOST),
    LOG("node.log*", Scope.HOST),
    CACHE("cache", Scope.HOST),
    LOCK("lock", Scope.FIXED),
    MOVE_JOURNAL(".moving", Scope.FIXED),
    JOIN_STAGING(".joining", Scope.FIXED),
    REJOIN_STAGING(".rejoining", Scope.FIXED),
    RESTORE_STAGING(".restoring", Scope.FIXED),
    OLD_DATA("old-*", Scope.FIXED);

    /** The owner of an entry, which determines the operations that move the entry aside. */
    public enum Scope {
        /** The store's data and identity, which a salvage replaces. */
        STORE,
        /**
         * A member's file that is written only after its store has opened, and so proves that the directory had data.
         */
        TRACE,
        /** Any other file that is moved aside with its member. */
        MEMBER,
        /** A file that stays if a new member replaces the old one on the same node. */
        HOST,
        /** A file that is never moved. */
        FIXED
    }

    private final String fileName;
    private final boolean prefix;
    private final Scope scope;

    DataFile(String pattern, Scope scope) {
        this.fileName = pattern.replace("*", "");
        this.prefix = pattern.endsWith("*");
        this.scope = scope;
    }

    /**
     * Returns the entry with this name, also for its temporary file of {@link DurableFile}. Returns empty for an
     * operator's own file.
     */
    public static Optional<DataFile> named(String name) {
        return Stream.of(name, name.replaceFirst("\\.new$", ""))
                .flatMap(each -> Stream.of(values())
                        .filter(file -> file.prefix ? each.startsWith(file.fileName) : each.equals(file.fileName)))
                .findFirst();
    }

    /** Returns the name, or the common prefix if a directory can have several such entries. */
    public String fileName() {
        return fileName;
    }

    public Scope scope() {
        return scope;
    }

    public Path in(Path root) {
        return root.resolve(fileName);
    }

    public Path in(Path root, String suffix) {
        return root.resolve(fileName + suffix);
    }

    public boolean existsIn(Path root) {
        return Files.exists(in(root));
    }

    /** Returns the SQLite file of the key-value store. */
    public static Path keyValueDatabase(Path root) {
        return DATABASES.in(root).resolve("quorlite.db");
    }
}
