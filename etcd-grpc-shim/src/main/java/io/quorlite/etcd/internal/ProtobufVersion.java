package io.quorlite.etcd.internal;

import io.quorlite.etcd.proto.rpc.PutRequest;

/** Checks the version of Protobuf, which an embedding application or its framework may have chosen. Stateless. */
public final class ProtobufVersion {
    /** The version of the compiler that has generated the messages: {@code protoc.version} in the POM. */
    private static final String NEEDED = "4.31.1";

    private ProtobufVersion() {}

    /** Throws an {@link IllegalStateException} if the generated messages reject the Protobuf on the class path. */
    public static void requireSupported() {
        try {
            var unused = PutRequest.getDefaultInstance();
        } catch (LinkageError e) {
            throw new IllegalStateException(
                    "the etcd server needs com.google.protobuf:protobuf-java " + NEEDED
                            + " or later, but the class path has an older version; raise it (with Spring Boot, add the property <protobuf-java.version>"
                            + NEEDED + "</protobuf-java.version>)",
                    e);
        }
    }
}
