package io.quorlite.benchmarks.load;

import com.google.protobuf.ByteString;
import io.quorlite.etcd.proto.auth.Permission;
import io.quorlite.etcd.proto.rpc.AuthDisableRequest;
import io.quorlite.etcd.proto.rpc.AuthEnableRequest;
import io.quorlite.etcd.proto.rpc.AuthGrpc;
import io.quorlite.etcd.proto.rpc.AuthRoleAddRequest;
import io.quorlite.etcd.proto.rpc.AuthRoleGrantPermissionRequest;
import io.quorlite.etcd.proto.rpc.AuthUserAddRequest;
import io.quorlite.etcd.proto.rpc.AuthUserGrantRoleRequest;
import io.quorlite.etcd.proto.rpc.AuthUserListRequest;
import io.quorlite.etcd.proto.rpc.AuthenticateRequest;
import java.util.List;

/** Enables and disables etcd authentication, with one user that may read and write the benchmark's keys. */
public final class Users {
    private static final String ROOT = "root";
    private static final String USER = "bench";
    private static final String PASSWORD = "bench";

    private final ClusterConnections target;

    public Users(ClusterConnections target) {
        this.target = target;
    }

    /**
     * Enables authentication and returns connections that are logged in as the benchmark user. Other requests are
     * rejected until {@link #disable}.
     */
    public ClusterConnections enable() {
        AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(target.channel(0));
        if (!auth.userList(AuthUserListRequest.getDefaultInstance())
                .getUsersList()
                .contains(USER)) {
            add(auth);
        }
        auth.authEnable(AuthEnableRequest.getDefaultInstance());
        return login(USER);
    }

    public void disable() {
        AuthGrpc.newBlockingStub(login(ROOT).channel(0)).authDisable(AuthDisableRequest.getDefaultInstance());
    }

    private ClusterConnections login(String user) {
        return target.with(AuthGrpc.newBlockingStub(target.channel(0))
                .authenticate(AuthenticateRequest.newBuilder()
                        .setName(user)
                        .setPassword(PASSWORD)
                        .build())
                .getToken());
    }

    private static void add(AuthGrpc.AuthBlockingStub auth) {
        for (String name : List.of(ROOT, USER)) {
            auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
            auth.userAdd(AuthUserAddRequest.newBuilder()
                    .setName(name)
                    .setPassword(PASSWORD)
                    .build());
            auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                    .setUser(name)
                    .setRole(name)
                    .build());
        }
        auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                .setName(USER)
                .setPerm(Permission.newBuilder()
                        .setPermType(Permission.Type.READWRITE)
                        .setKey(ByteString.copyFromUtf8("/bench/"))
                        .setRangeEnd(ByteString.copyFromUtf8("/bench0")))
                .build());
    }
}
