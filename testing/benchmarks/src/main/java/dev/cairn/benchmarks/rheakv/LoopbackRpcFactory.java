package dev.cairn.benchmarks.rheakv;

import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.BoltRaftRpcFactory;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.SPI;
import org.jspecify.annotations.Nullable;

/// Makes RheaKV listen on its own address. By default it listens on all interfaces.
@SPI(priority = 1)
public final class LoopbackRpcFactory extends BoltRaftRpcFactory {
  @Override
  public RpcServer createRpcServer(Endpoint address, @Nullable ConfigHelper<RpcServer> helper) {
    var server =
        new BoltRpcServer(
            new com.alipay.remoting.rpc.RpcServer(address.getIp(), address.getPort(), true));
    if (helper != null) {
      helper.config(server);
    }
    return server;
  }
}
