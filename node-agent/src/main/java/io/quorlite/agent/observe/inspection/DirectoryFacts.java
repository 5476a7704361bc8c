package io.quorlite.agent.observe.inspection;

import io.quorlite.common.internal.Pem;
import io.quorlite.node.internal.host.config.DataFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects diagnostics from a node's data directory. The node need not be running. Private key files are listed but
 * never read.
 */
public record DirectoryFacts(DataFolder folder) {
    static final int FILES_MAX = 10_000;

    /** Returns a listing of the directory's files with permissions, owner, size and modification time. */
    public String files() throws IOException {
        PathCollector found = new PathCollector(folder.root());
        Files.walkFileTree(folder.root(), found);
        return found.files.stream().sorted().map(DirectoryFacts::described).collect(Collectors.joining());
    }

    /**
     * A file visitor that collects the paths below a directory. The result includes directories that cannot be read,
     * such as those that belong to root (like {@code lost+found}) or were just deleted.
     */
    private static final class PathCollector extends SimpleFileVisitor<Path> {
        private final Path root;
        private final List<Path> files = new ArrayList<>();

        PathCollector(Path root) {
            this.root = root;
        }

        private FileVisitResult add(Path file) {
            files.add(file);
            return files.size() < FILES_MAX ? FileVisitResult.CONTINUE : FileVisitResult.TERMINATE;
        }

        @Override
        public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            return add(directory);
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            return add(file);
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
            if (file.equals(root)) {
                throw failure;
            }
            return add(file);
        }

        @Override
        public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failure) {
            return FileVisitResult.CONTINUE;
        }
    }

    private static String described(Path file) {
        try {
            PosixFileAttributes attributes =
                    Files.readAttributes(file, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return String.format(
                    "%s%s %-10s %12d %s %s%n",
                    attributes.isDirectory() ? "d" : attributes.isSymbolicLink() ? "l" : "-",
                    PosixFilePermissions.toString(attributes.permissions()),
                    attributes.owner().getName(),
                    attributes.size(),
                    attributes.lastModifiedTime(),
                    attributes.isDirectory() ? file + "/" : file);
        } catch (NoSuchFileException e) {
            return ""; // the running node deleted the file in the meantime
        } catch (IOException e) {
            return file + ": " + e + "\n";
        }
    }

    /** Returns the subject, serial number, validity period and issuer of each certificate in {@code pki/}. */
    public String certificates() throws IOException {
        StringBuilder text = new StringBuilder();
        try (Stream<Path> files = Files.list(folder.pki())) {
            for (Path file : files.filter(one -> one.toString().endsWith(".crt"))
                    .sorted()
                    .toList()) {
                text.append(file.getFileName()).append('\n').append(certificates(file));
            }
        }
        return text.toString();
    }

    private static String certificates(Path file) throws IOException {
        List<X509Certificate> chain;
        try {
            chain = Pem.certificates(Files.readString(file));
        } catch (CertificateException e) {
            return "    cannot be read: " + e.getMessage() + "\n";
        }
        StringBuilder text = new StringBuilder();
        for (X509Certificate one : chain) {
            text.append("    " + one.getSubjectX500Principal() + ", serial "
                    + one.getSerialNumber().toString(16) + ", from "
                    + one.getNotBefore().toInstant() + " to "
                    + one.getNotAfter().toInstant() + ", signed by " + one.getIssuerX500Principal() + "\n");
        }
        return text.toString();
    }

    /** Returns the last complete lines of {@code file}, at most {@code bytesMax} bytes. */
    public static String tail(Path file, int bytesMax) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            long from = Math.max(0, channel.size() - bytesMax);
            ByteBuffer end = ByteBuffer.allocate(Math.toIntExact(Math.min(bytesMax, channel.size() - from)));
            while (end.hasRemaining() && channel.read(end, from + end.position()) > 0) {
                // read until the buffer is full or the file ends
            }
            String text = new String(end.array(), 0, end.position(), StandardCharsets.UTF_8);
            return from == 0 ? text : text.substring(text.indexOf('\n') + 1);
        }
    }
}
