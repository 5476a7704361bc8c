package io.quorlite.internal.raft.jraft;

import io.quorlite.sofajraft.rpc.RaftRpcFactory;
import io.quorlite.sofajraft.rpc.RpcClient;
import io.quorlite.sofajraft.rpc.RpcServer;
import io.quorlite.sofajraft.util.Endpoint;
import io.quorlite.sofajraft.util.SPI;
import org.jspecify.annotations.Nullable;

/**
 * The RPC factory that SOFAJRaft loads as a service. Stateless: each client gets its transport from the node's options.
 */
@SPI(priority = 10)
public final class NettyRaftRpcFactory implements RaftRpcFactory {
    @Override
    public void registerProtobufSerializer(String className, Object... args) {
        // Nothing to register: EngineMessage lists all messages.
    }

    @Override
    public RpcClient createRpcClient(@Nullable ConfigHelper<RpcClient> helper) {
        RpcClient client = new NettyRpcClient();
        if (helper != null) {
            helper.config(client);
        }
        return client;
    }

    /** Always throws. Create a {@link NettyRpcServer} on the member's peer transport instead. */
    @Override
    public RpcServer createRpcServer(Endpoint endpoint, @Nullable ConfigHelper<RpcServer> helper) {
        throw new UnsupportedOperationException(
                "createRpcServer is not supported; create a NettyRpcServer on the member's transport instead");
    }
}
