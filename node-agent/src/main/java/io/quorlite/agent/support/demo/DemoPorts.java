package io.quorlite.agent.support.demo;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Finds free ports below the ephemeral range, so that an outgoing connection cannot take the port of a node that is
 * restarting.
 */
final class DemoPorts {
    private static final int FIRST = 20_000;
    private static final int LAST = 32_000;

    private DemoPorts() {}

    static List<Integer> find(int count) throws IOException {
        List<Integer> free = new ArrayList<>();
        int port = FIRST + new Random().nextInt((LAST - FIRST) / 2);
        while (free.size() < count) {
            if (port > LAST) {
                throw new IOException("cannot find " + count + " free ports between " + FIRST + " and " + LAST);
            }
            if (isFree(port)) {
                free.add(port);
            }
            port++;
        }
        return free;
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getByName(DemoNode.HOST))) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
