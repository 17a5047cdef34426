package dev.cairn.pd.api.tls;

import dev.cairn.base.env.Loops;
import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.function.Function;

/// Lets Armeria resolve host names as gRPC does, through the JVM and off the event loops.
///
/// Armeria's own resolver reads the hosts file only once and knows no source but that and DNS, so
/// it would disagree with the connections that carry Raft messages.
final class JvmResolverGroup extends AddressResolverGroup<InetSocketAddress> {
  private final Loops loops;

  JvmResolverGroup(Loops loops) {
    this.loops = loops;
  }

  @Override
  protected AddressResolver<InetSocketAddress> newResolver(EventExecutor executor) {
    return new InetNameResolver(executor) {
      @Override
      protected void doResolve(String host, Promise<InetAddress> promise) {
        lookUp(host, List::getFirst, promise);
      }

      @Override
      protected void doResolveAll(String host, Promise<List<InetAddress>> promise) {
        lookUp(host, all -> all, promise);
      }
    }.asAddressResolver();
  }

  private <T> void lookUp(String host, Function<List<InetAddress>, T> choice, Promise<T> promise) {
    loops.spawn(
        "resolve-" + host,
        () -> {
          try {
            promise.trySuccess(choice.apply(List.of(InetAddress.getAllByName(host))));
          } catch (UnknownHostException e) {
            promise.tryFailure(e);
          }
        });
  }
}
