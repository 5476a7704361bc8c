package io.quorlite.jdbc;

import io.quorlite.jdbc.session.PlainSessionSource;
import io.quorlite.jdbc.session.SessionSource;
import io.quorlite.jdbc.session.internal.DatabaseUrl;
import io.quorlite.jdbc.session.internal.SessionProvider;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A provider for the node name "test" that opens plain SQLite files in the URL's {@code folder} option. */
public final class FolderProvider implements SessionProvider {
    @Override
    public @Nullable SessionSource find(DatabaseUrl url) {
        String folder = url.options().get("folder");
        return url.nodes().equals(List.of("test")) && folder != null
                ? new PlainSessionSource(Path.of(folder, url.database() + ".db"))
                : null;
    }
}
