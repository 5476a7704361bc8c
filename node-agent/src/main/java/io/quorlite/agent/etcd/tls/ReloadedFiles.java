package io.quorlite.agent.etcd.tls;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A value that is read from files, and read again when it is needed after one of the files has changed. If the changed
 * files are invalid, as a certificate and its key are while they are being replaced, the previous value stays in use.
 * Thread-safe.
 */
final class ReloadedFiles<T> {
    private static final Logger LOG = LoggerFactory.getLogger(ReloadedFiles.class);

    /** Reads the value from the files. */
    interface Loader<T> {
        T load() throws IOException, GeneralSecurityException;
    }

    private final List<Path> files;
    private final Loader<T> loader;
    private List<String> versions;
    private T value;

    /**
     * Reads the value for the first time.
     *
     * @throws AgentException if the files are unreadable or invalid
     */
    ReloadedFiles(List<Path> files, Loader<T> loader) {
        this.files = files;
        this.loader = loader;
        this.versions = versions(files);
        try {
            this.value = loader.load();
        } catch (IOException | GeneralSecurityException e) {
            throw new AgentException(
                    ErrorKind.USAGE, "cannot load " + names(files) + ": " + ErrorTranslator.describe(e));
        }
    }

    synchronized T get() {
        List<String> current = versions(files);
        if (!current.equals(versions)) {
            versions = current;
            try {
                value = loader.load();
                LOG.info("reloaded {}", names(files));
            } catch (IOException | GeneralSecurityException e) {
                LOG.warn(
                        "cannot reload {}, so the previous content stays in use: {}",
                        names(files),
                        ErrorTranslator.describe(e));
            }
        }
        return value;
    }

    private static List<String> versions(List<Path> files) {
        List<String> versions = new ArrayList<>();
        for (Path file : files) {
            try {
                BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
                versions.add(
                        Objects.toString(attributes.fileKey()) + attributes.lastModifiedTime() + attributes.size());
            } catch (IOException e) {
                versions.add("missing");
            }
        }
        return versions;
    }

    private static String names(List<Path> files) {
        return files.stream().map(Path::toString).collect(Collectors.joining(" and "));
    }
}
