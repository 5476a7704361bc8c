package io.quorlite.node.internal.admin.api;

import io.quorlite.node.internal.host.config.Setting;
import io.quorlite.node.internal.host.config.SettingKey;
import java.util.List;

/** A node's settings; the response to {@code GET /v1/config}. */
public record SettingList(List<Entry> settings) {
    public record Entry(String key, String value, String origin) {
        public static Entry of(SettingKey key, Setting setting) {
            return new Entry(key.path(), setting.text(), setting.origin());
        }
    }
}
