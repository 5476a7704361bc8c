package io.quorlite.node.internal.data.backup.format;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import com.github.luben.zstd.util.Native;
import com.github.luben.zstd.util.ZstdVersion;
import io.quorlite.internal.storage.directory.NativeLibraries;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Opens zstd streams, and loads zstd's native library on first use. Only closing a stream frees its native memory. */
final class ZstdStreams {
    /** The fastest regular level, because a node compresses while it serves clients. */
    private static final int LEVEL = 1;

    /** The system property that makes zstd-jni load a file instead of unpacking the library from its jar. */
    private static final String LIBRARY_PROPERTY = "ZstdNativePath";

    private ZstdStreams() {}

    static OutputStream compress(OutputStream out) throws IOException {
        load();
        return new ZstdOutputStreamNoFinalizer(out, LEVEL).setChecksum(true);
    }

    static InputStream decompress(InputStream in) throws IOException {
        load();
        return new ZstdInputStreamNoFinalizer(in);
    }

    /**
     * Loads the library before zstd-jni's static initializers do. They would unpack it into the temporary directory,
     * which may be read-only or mounted {@code noexec}, and their failure could not be retried.
     */
    private static synchronized void load() throws IOException {
        if (Native.isLoaded()) {
            return;
        }
        Path installed = installedLibrary();
        if (installed != null && System.getProperty(LIBRARY_PROPERTY) == null) {
            System.setProperty(LIBRARY_PROPERTY, installed.toAbsolutePath().toString());
        }
        try {
            if (System.getProperty(LIBRARY_PROPERTY) != null) {
                Native.load();
            } else {
                Native.load(NativeLibraries.unpackDirectory().toFile());
            }
        } catch (LinkageError e) {
            throw new IOException("cannot load zstd's native library: " + e.getMessage(), e);
        }
    }

    /** Returns the library that a package has installed next to SQLite's, or null if there is none. */
    private static @Nullable Path installedLibrary() {
        String directory = System.getProperty("org.sqlite.lib.path");
        if (directory == null) {
            return null;
        }
        Path library = Path.of(directory, System.mapLibraryName("zstd-jni-" + ZstdVersion.VERSION));
        return Files.isRegularFile(library) ? library : null;
    }
}
