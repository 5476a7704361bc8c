package io.quorlite.node.internal.host.sysinfo;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Finds the process that listens on a port, if Linux's {@code /proc} shows it to the current user. */
final class PortHolder {
    private static final Path PROC = Path.of("/proc");
    private static final Pattern COLUMNS = Pattern.compile("\\s+");
    private static final String LISTENS = "0A";

    private PortHolder() {}

    /**
     * Returns the process that prevents binding {@code wanted}, formatted as {@code process 4711 (java)}; empty if it
     * is not visible.
     */
    static Optional<String> of(InetSocketAddress wanted) {
        Set<String> sockets = new HashSet<>();
        for (String table : new String[] {"tcp", "tcp6"}) {
            sockets.addAll(sockets(PROC.resolve("net").resolve(table), wanted));
        }
        if (sockets.isEmpty()) {
            return Optional.empty();
        }
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROC, "[0-9]*")) {
            for (Path process : processes) {
                if (has(process, sockets)) {
                    return Optional.of("process " + process.getFileName() + " ("
                            + Files.readString(process.resolve("comm")).strip() + ")");
                }
            }
        } catch (IOException e) {
            return Optional.empty(); // not Linux, or the process has just exited
        }
        return Optional.empty();
    }

    /**
     * Returns the listening sockets in {@code /proc/net/tcp} or {@code tcp6} whose address conflicts with
     * {@code wanted}, each as {@code socket:[INODE]}. The file's first columns are slot number, local address, remote
     * address and state; the tenth is the socket's inode.
     */
    private static Set<String> sockets(Path table, InetSocketAddress wanted) {
        Set<String> sockets = new HashSet<>();
        try {
            for (String line : Files.readAllLines(table)) {
                String[] columns = COLUMNS.split(line.strip(), -1);
                if (columns.length > 9
                        && columns[1].endsWith(String.format(Locale.ROOT, ":%04X", wanted.getPort()))
                        && columns[3].equals(LISTENS)
                        && overlap(address(columns[1]), wanted.getAddress())) {
                    sockets.add("socket:[" + columns[9] + "]");
                }
            }
        } catch (IOException e) {
            return Set.of(); // not Linux, or no IPv6
        }
        return sockets;
    }

    /**
     * Parses the IP address in an address column of {@code /proc/net/tcp}, such as {@code 0100007F:094B} for
     * 127.0.0.1:2379. The kernel prints each 32-bit word of the address in the host's byte order.
     */
    private static InetAddress address(String column) throws UnknownHostException {
        int digits = column.indexOf(':');
        ByteBuffer bytes = ByteBuffer.allocate(digits / 2).order(ByteOrder.nativeOrder());
        for (int at = 0; at < digits; at += 2 * Integer.BYTES) {
            bytes.putInt(HexFormat.fromHexDigits(column, at, at + 2 * Integer.BYTES));
        }
        return InetAddress.getByAddress(bytes.array());
    }

    private static boolean overlap(InetAddress bound, InetAddress wanted) {
        return bound.equals(wanted)
                || wanted.isAnyLocalAddress()
                || (bound.isAnyLocalAddress() && (bound instanceof Inet6Address || wanted instanceof Inet4Address));
    }

    private static boolean has(Path process, Set<String> sockets) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(process.resolve("fd"))) {
            for (Path file : files) {
                if (sockets.contains(Files.readSymbolicLink(file).toString())) {
                    return true;
                }
            }
        } catch (IOException e) {
            return false; // the process belongs to another user or has exited
        }
        return false;
    }
}
