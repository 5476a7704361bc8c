package io.quorlite.agent.cli.backup;

import io.quorlite.node.internal.admin.routes.BackupRoute;
import io.quorlite.node.internal.data.backup.BackupCatalog;
import java.util.Locale;

/** The output formats of {@code backup create}. */
enum BackupFormat {
    QUORLITE(BackupRoute.PATH, BackupCatalog.MANUAL_PREFIX),
    /** etcd's snapshot format, for {@code etcdutl snapshot restore}. */
    ETCD(BackupRoute.ETCD_PATH, BackupCatalog.ETCD_PREFIX);

    private final String route;
    private final String prefix;

    BackupFormat(String route, String prefix) {
        this.route = route;
        this.prefix = prefix;
    }

    /** Returns the admin API path that creates a backup in this format. */
    String route() {
        return route;
    }

    /** Returns the prefix of a backup's default file name, which a timestamp follows. */
    String prefix() {
        return prefix;
    }

    String lowerCaseName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the format's name in lower case, as {@code --help} shows it. */
    @Override
    public String toString() {
        return lowerCaseName();
    }
}
