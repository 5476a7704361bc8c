package io.quorlite.node.internal.host.config;

import io.quorlite.members.Release;

/** The version of this binary. */
public final class Version {
    private Version() {}

    public static String current() {
        String version = Version.class.getPackage().getImplementationVersion();
        // In a shaded jar, the manifest has the version of the application.
        return version == null || !version.startsWith(Release.THIS + ".") ? "development" : version;
    }
}
