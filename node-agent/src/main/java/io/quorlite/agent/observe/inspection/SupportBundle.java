package io.quorlite.agent.observe.inspection;

import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * A collection of diagnostic text files about a node. If one file cannot be collected, the reason is recorded and the
 * other files are unaffected. Not thread-safe.
 */
public final class SupportBundle {
    private final Map<String, String> files = new LinkedHashMap<>();
    private final Map<String, String> missing = new LinkedHashMap<>();

    /** A supplier of one file's text. */
    @FunctionalInterface
    public interface Source {
        String text() throws Exception;
    }

    /**
     * Adds the redacted text of {@code source} as a file, or records why it could not be collected.
     *
     * @param name the file's name in the bundle
     */
    public void add(String name, Source source) throws InterruptedException {
        try {
            files.put(name, Redaction.of(source.text()));
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            addMissing(name, e);
        }
    }

    /**
     * Records that a file could not be collected.
     *
     * @param why the cause
     */
    public void addMissing(String name, Exception why) {
        missing.put(name, Redaction.of(ErrorTranslator.describe(why)));
    }

    /** Returns the collected texts by file name. */
    public Map<String, String> files() {
        return Map.copyOf(files);
    }

    /** Returns the reason for each missing file, by file name. */
    public Map<String, String> missing() {
        return new LinkedHashMap<>(missing);
    }

    /**
     * Writes the bundle as a gzip-compressed tar archive.
     *
     * @param folder the top-level directory in the archive
     */
    public void writeTo(OutputStream out, String folder, Instant time) throws IOException {
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(new GZIPOutputStream(out), "UTF-8")) {
            add(tar, folder + "/README.txt", contents(time), time);
            for (Map.Entry<String, String> file : files.entrySet()) {
                add(tar, folder + "/" + file.getKey(), file.getValue(), time);
            }
        }
    }

    private static void add(TarArchiveOutputStream tar, String name, String text, Instant time) throws IOException {
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        TarArchiveEntry entry = new TarArchiveEntry(name);
        entry.setMode(0600);
        entry.setSize(content.length);
        entry.setModTime(time.toEpochMilli());
        tar.putArchiveEntry(entry);
        tar.write(content);
        tar.closeArchiveEntry();
    }

    private String contents(Instant time) {
        StringBuilder text = new StringBuilder("Written by node-agent inspect at " + time + ".\n")
                .append(
                        "This bundle contains no private keys, tokens, stored values, key prefixes or user names. It does contain"
                                + " addresses, paths, and the names of nodes, certificates and SQL databases.\n\n");
        files.keySet().forEach(name -> text.append(name).append('\n'));
        missing.forEach((name, why) -> text.append(name + " could not be collected: " + why + "\n"));
        return text.toString();
    }
}
