package io.quorlite.node.internal.admin.routes;

import io.quorlite.node.internal.admin.server.Routes;
import io.quorlite.node.internal.cluster.settings.ClusterSettings;
import io.quorlite.node.internal.cluster.settings.SharedSettings;
import io.quorlite.node.internal.data.backup.continuous.ContinuousBackup;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The admin API routes of the continuous backup and of the cluster's settings. */
public final class ContinuousBackupRoutes {
    public static final String SETTINGS = "/v1/backups/continuous/settings";
    public static final String DRILL = "/v1/backups/continuous/drill";

    private ContinuousBackupRoutes() {}

    /** A request to apply the responding node's values of these configuration keys to the whole cluster. */
    public record ShareRequest(@Nullable List<String> keys) {}

    public static void add(Routes routes, ContinuousBackup backup, ClusterSettings settings) {
        routes.add(
                        "POST",
                        SETTINGS,
                        request -> Map.of(
                                "settings",
                                settings.share(keys(request.body(ShareRequest.class)))
                                        .values()))
                .add("POST", DRILL, request -> backup.drill());
    }

    private static Set<SettingKey> keys(ShareRequest request) {
        Set<SettingKey> keys = new HashSet<>();
        for (String path : Objects.requireNonNullElse(request.keys(), List.<String>of())) {
            keys.add(SettingKey.ofPath(String.valueOf(path))
                    .filter(SharedSettings.KEYS::contains)
                    .orElseThrow(() ->
                            new AgentException(ErrorKind.USAGE, "'" + path + "' is not a setting of the cluster")));
        }
        return keys;
    }
}
