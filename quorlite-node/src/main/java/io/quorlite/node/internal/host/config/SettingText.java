package io.quorlite.node.internal.host.config;

import java.util.regex.Pattern;

/** The text of a setting as it may be shown or logged. */
public final class SettingText {
    /**
     * Matches a URL up to its last {@code @}, which covers the user name and password. It must be the last, because a
     * password that is not percent-encoded can contain any character.
     */
    private static final Pattern USER_INFO = Pattern.compile("(?s)^(\\s*[A-Za-z][A-Za-z0-9+.-]*:/+)?.*@");

    private static final Pattern URL_WITH_USER =
            Pattern.compile("(?s)\\s*[A-Za-z][A-Za-z0-9+.-]*:/+([^/]*@|[^/]*:.*@).*");

    private SettingText() {}

    /** Returns the text without the user name and password of a URL. */
    public static String shown(SettingKey key, String text) {
        boolean alwaysUrl = key == SettingKey.BACKUP_S3_PROXY || key == SettingKey.BACKUP_S3_ENDPOINT;
        return alwaysUrl || URL_WITH_USER.matcher(text).matches()
                ? USER_INFO.matcher(text).replaceFirst("$1[redacted]@")
                : text;
    }

    public static Setting shown(SettingKey key, Setting setting) {
        return new Setting(shown(key, setting.text()), setting.origin());
    }
}
