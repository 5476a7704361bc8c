package io.quorlite.etcd.internal.service;

import io.grpc.stub.StreamObserver;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.auth.AuthChange;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.etcd.internal.auth.AuthInterceptor;
import io.quorlite.etcd.internal.auth.PasswordLogin;
import io.quorlite.etcd.internal.auth.Passwords;
import io.quorlite.etcd.internal.codec.ProtoMapper;
import io.quorlite.etcd.internal.codec.StatusMapper;
import io.quorlite.etcd.proto.rpc.AuthDisableRequest;
import io.quorlite.etcd.proto.rpc.AuthDisableResponse;
import io.quorlite.etcd.proto.rpc.AuthEnableRequest;
import io.quorlite.etcd.proto.rpc.AuthEnableResponse;
import io.quorlite.etcd.proto.rpc.AuthGrpc;
import io.quorlite.etcd.proto.rpc.AuthRoleAddRequest;
import io.quorlite.etcd.proto.rpc.AuthRoleAddResponse;
import io.quorlite.etcd.proto.rpc.AuthRoleDeleteRequest;
import io.quorlite.etcd.proto.rpc.AuthRoleDeleteResponse;
import io.quorlite.etcd.proto.rpc.AuthRoleGetRequest;
import io.quorlite.etcd.proto.rpc.AuthRoleGetResponse;
import io.quorlite.etcd.proto.rpc.AuthRoleGrantPermissionRequest;
import io.quorlite.etcd.proto.rpc.AuthRoleGrantPermissionResponse;
import io.quorlite.etcd.proto.rpc.AuthRoleListRequest;
import io.quorlite.etcd.proto.rpc.AuthRoleListResponse;
import io.quorlite.etcd.proto.rpc.AuthRoleRevokePermissionRequest;
import io.quorlite.etcd.proto.rpc.AuthRoleRevokePermissionResponse;
import io.quorlite.etcd.proto.rpc.AuthStatusRequest;
import io.quorlite.etcd.proto.rpc.AuthStatusResponse;
import io.quorlite.etcd.proto.rpc.AuthUserAddRequest;
import io.quorlite.etcd.proto.rpc.AuthUserAddResponse;
import io.quorlite.etcd.proto.rpc.AuthUserChangePasswordRequest;
import io.quorlite.etcd.proto.rpc.AuthUserChangePasswordResponse;
import io.quorlite.etcd.proto.rpc.AuthUserDeleteRequest;
import io.quorlite.etcd.proto.rpc.AuthUserDeleteResponse;
import io.quorlite.etcd.proto.rpc.AuthUserGetRequest;
import io.quorlite.etcd.proto.rpc.AuthUserGetResponse;
import io.quorlite.etcd.proto.rpc.AuthUserGrantRoleRequest;
import io.quorlite.etcd.proto.rpc.AuthUserGrantRoleResponse;
import io.quorlite.etcd.proto.rpc.AuthUserListRequest;
import io.quorlite.etcd.proto.rpc.AuthUserListResponse;
import io.quorlite.etcd.proto.rpc.AuthUserRevokeRoleRequest;
import io.quorlite.etcd.proto.rpc.AuthUserRevokeRoleResponse;
import io.quorlite.etcd.proto.rpc.AuthenticateRequest;
import io.quorlite.etcd.proto.rpc.AuthenticateResponse;
import io.quorlite.etcd.proto.rpc.ResponseHeader;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** etcd's Auth service. Thread-safe. */
public final class AuthService extends AuthGrpc.AuthImplBase {
    private final MemberStore store;
    private final AuthInterceptor authInterceptor;
    private final ProtoMapper mapper;
    private final Passwords passwords;
    private final PasswordLogin logins;

    public AuthService(
            MemberStore store,
            AuthInterceptor authInterceptor,
            ProtoMapper mapper,
            Passwords passwords,
            PasswordLogin logins) {
        this.store = store;
        this.authInterceptor = authInterceptor;
        this.mapper = mapper;
        this.passwords = passwords;
        this.logins = logins;
    }

    private ResponseHeader header() {
        return mapper.header(store.revision());
    }

    private <R> void change(AuthChange change, StreamObserver<R> client, Function<ResponseHeader, R> reply) {
        StatusMapper.REPLIES.send(
                client, () -> authInterceptor.store().accounts().change(change), done -> reply.apply(header()));
    }

    /**
     * Hashes a password with bcrypt, then adds or updates a user with that hash and responds to the client.
     *
     * @param change builds the auth change from the password hash
     * @param password null if the user has no password
     */
    private <R> void change(
            Function<@Nullable String, AuthChange> change,
            @Nullable String password,
            StreamObserver<R> client,
            Function<ResponseHeader, R> reply) {
        if (password == null) {
            change(change.apply(null), client, reply);
            return;
        }
        var accounts = authInterceptor.store().accounts(); // before hashing: only this thread knows the calling user
        StatusMapper.REPLIES.send(
                client,
                () -> passwords.hash(password).thenCompose(hash -> accounts.change(change.apply(hash))),
                done -> reply.apply(header()));
    }

    @Override
    public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> client) {
        StatusMapper.REPLIES.send(
                client,
                () -> logins.login(request.getName(), request.getPassword()),
                token -> AuthenticateResponse.newBuilder()
                        .setHeader(header())
                        .setToken(token)
                        .build());
    }

    @Override
    public void authEnable(AuthEnableRequest request, StreamObserver<AuthEnableResponse> client) {
        change(
                AuthChange.enable(),
                client,
                header -> AuthEnableResponse.newBuilder().setHeader(header).build());
    }

    @Override
    public void authDisable(AuthDisableRequest request, StreamObserver<AuthDisableResponse> client) {
        change(
                AuthChange.disable(),
                client,
                header -> AuthDisableResponse.newBuilder().setHeader(header).build());
    }

    @Override
    public void authStatus(AuthStatusRequest request, StreamObserver<AuthStatusResponse> client) {
        StatusMapper.REPLIES.send(
                client,
                // Read with the server's own permissions, not the client's: any client may query whether authentication
                // is enabled.
                () -> store.client(Caller.HOST).accounts().all(),
                authState -> AuthStatusResponse.newBuilder()
                        .setHeader(header())
                        .setEnabled(authState.isEnabled())
                        .setAuthRevision(authState.revision())
                        .build());
    }

    @Override
    public void userAdd(AuthUserAddRequest request, StreamObserver<AuthUserAddResponse> client) {
        change(
                hash -> AuthChange.addUser(request.getName(), hash),
                request.getOptions().getNoPassword() ? null : request.getPassword(),
                client,
                header -> AuthUserAddResponse.newBuilder().setHeader(header).build());
    }

    @Override
    public void userGet(AuthUserGetRequest request, StreamObserver<AuthUserGetResponse> client) {
        StatusMapper.REPLIES.send(
                client,
                () -> authInterceptor.store().accounts().rolesOf(request.getName()),
                roles -> AuthUserGetResponse.newBuilder()
                        .setHeader(header())
                        .addAllRoles(roles)
                        .build());
    }

    @Override
    public void userList(AuthUserListRequest request, StreamObserver<AuthUserListResponse> client) {
        StatusMapper.REPLIES.send(
                client,
                () -> authInterceptor.store().accounts().all(),
                authState -> AuthUserListResponse.newBuilder()
                        .setHeader(header())
                        .addAllUsers(authState.users())
                        .build());
    }

    @Override
    public void userDelete(AuthUserDeleteRequest request, StreamObserver<AuthUserDeleteResponse> client) {
        change(
                AuthChange.deleteUser(request.getName()),
                client,
                header -> AuthUserDeleteResponse.newBuilder().setHeader(header).build());
    }

    /** Changes a user's password. An empty password disables password login for the user. */
    @Override
    public void userChangePassword(
            AuthUserChangePasswordRequest request, StreamObserver<AuthUserChangePasswordResponse> client) {
        boolean empty = request.getPassword().isEmpty();
        change(
                hash -> AuthChange.changePassword(request.getName(), empty ? AuthChange.NO_PASSWORD_FITS : hash),
                empty ? null : request.getPassword(),
                client,
                header -> AuthUserChangePasswordResponse.newBuilder()
                        .setHeader(header)
                        .build());
    }

    @Override
    public void userGrantRole(AuthUserGrantRoleRequest request, StreamObserver<AuthUserGrantRoleResponse> client) {
        change(
                AuthChange.grantRole(request.getUser(), request.getRole()),
                client,
                header ->
                        AuthUserGrantRoleResponse.newBuilder().setHeader(header).build());
    }

    @Override
    public void userRevokeRole(AuthUserRevokeRoleRequest request, StreamObserver<AuthUserRevokeRoleResponse> client) {
        change(
                AuthChange.revokeRole(request.getName(), request.getRole()),
                client,
                header -> AuthUserRevokeRoleResponse.newBuilder()
                        .setHeader(header)
                        .build());
    }

    @Override
    public void roleAdd(AuthRoleAddRequest request, StreamObserver<AuthRoleAddResponse> client) {
        change(
                AuthChange.addRole(request.getName()),
                client,
                header -> AuthRoleAddResponse.newBuilder().setHeader(header).build());
    }

    @Override
    public void roleGet(AuthRoleGetRequest request, StreamObserver<AuthRoleGetResponse> client) {
        StatusMapper.REPLIES.send(
                client, () -> authInterceptor.store().accounts().permissionsOf(request.getRole()), permissions -> {
                    AuthRoleGetResponse.Builder reply =
                            AuthRoleGetResponse.newBuilder().setHeader(header());
                    permissions.forEach(permission -> reply.addPerm(ProtoMapper.permission(permission)));
                    return reply.build();
                });
    }

    @Override
    public void roleList(AuthRoleListRequest request, StreamObserver<AuthRoleListResponse> client) {
        StatusMapper.REPLIES.send(
                client,
                () -> authInterceptor.store().accounts().all(),
                authState -> AuthRoleListResponse.newBuilder()
                        .setHeader(header())
                        .addAllRoles(authState.roles())
                        .build());
    }

    @Override
    public void roleDelete(AuthRoleDeleteRequest request, StreamObserver<AuthRoleDeleteResponse> client) {
        change(
                AuthChange.deleteRole(request.getRole()),
                client,
                header -> AuthRoleDeleteResponse.newBuilder().setHeader(header).build());
    }

    @Override
    public void roleGrantPermission(
            AuthRoleGrantPermissionRequest request, StreamObserver<AuthRoleGrantPermissionResponse> client) {
        change(
                authState -> AuthChange.grantPermission(
                                request.getName(), request.hasPerm() ? ProtoMapper.permission(request.getPerm()) : null)
                        .on(authState),
                client,
                header -> AuthRoleGrantPermissionResponse.newBuilder()
                        .setHeader(header)
                        .build());
    }

    @Override
    public void roleRevokePermission(
            AuthRoleRevokePermissionRequest request, StreamObserver<AuthRoleRevokePermissionResponse> client) {
        change(
                AuthChange.revokePermission(
                        request.getRole(),
                        ProtoMapper.bytes(request.getKey()),
                        ProtoMapper.bytes(request.getRangeEnd())),
                client,
                header -> AuthRoleRevokePermissionResponse.newBuilder()
                        .setHeader(header)
                        .build());
    }

    /** Stops the password checks that are in progress. */
    public void stop() {
        passwords.stop();
    }
}
