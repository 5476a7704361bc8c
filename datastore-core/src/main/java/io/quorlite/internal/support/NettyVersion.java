package io.quorlite.internal.support;

/** Checks the version of gRPC's Netty, which an embedding application or its framework may have chosen. Stateless. */
public final class NettyVersion {
    private NettyVersion() {}

    /** Throws an {@link IllegalStateException} if gRPC's Netty is older than 4.2. */
    public static void requireSupported() {
        try {
            Class.forName(
                    "io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup",
                    false,
                    NettyVersion.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(
                    "Quorlite needs Netty 4.2, but the class path has an older io.grpc:grpc-netty-shaded; use gRPC 1.85.1 or later (with Spring Boot, add the property <grpc-java.version>1.85.1</grpc-java.version>)",
                    e);
        }
    }
}
