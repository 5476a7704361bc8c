package io.quorlite.etcd.internal;

import com.google.protobuf.RuntimeVersion;
import io.quorlite.etcd.proto.rpc.PutRequest;

/** Checks the version of Protobuf, which an embedding application or its framework may have chosen. Stateless. */
public final class ProtobufVersion {
    /** The version that the server was built with. The compiler copies these constants. */
    private static final String NEEDED = RuntimeVersion.MAJOR + "." + RuntimeVersion.MINOR + "." + RuntimeVersion.PATCH;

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
