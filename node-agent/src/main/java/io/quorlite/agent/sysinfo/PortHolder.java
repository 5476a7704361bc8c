package io.quorlite.agent.sysinfo;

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

/** Finds the process that listens on a port, as far as Linux lets this user see it. */
final class PortHolder {
    private static final Path PROC = Path.of("/proc");
    private static final Pattern COLUMNS = Pattern.compile("\\s+");
    private static final String LISTENS = "0A";

    private PortHolder() {}

    /** Returns the process that keeps {@code wanted} from being bound, as {@code process 4711 (java)}; empty if it is not visible. */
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
            return Optional.empty(); // no Linux, or it ended in this moment
        }
        return Optional.empty();
    }

    /** Columns: number, local address, remote address, state, …, and as the tenth the socket's inode. */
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
            return Set.of(); // no Linux, or no IPv6
        }
        return sockets;
    }

    /** Parses {@code 0100007F:094B}: the kernel prints each 32-bit word of the address in the host's byte order. */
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
            return false; // another user's, or gone
        }
        return false;
    }
}
