package dev.cairn.rpc.channel;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Gives a gRPC channel the addresses from [HostLookup] whenever its connection fails. gRPC's own
/// resolver would keep them for 30 s.
///
/// Thread: the channel's synchronization context, except for the lookup.
final class HostResolver extends NameResolver {
  private final HostPort target;
  private final HostLookup lookup;
  private final Args args;
  private @Nullable Listener2 listener;
  private boolean isResolving;

  /// That of the last successful lookup, or -1.
  private long resolvedPeriod = -1;

  private HostResolver(HostPort target, HostLookup lookup, Args args) {
    this.target = target;
    this.lookup = lookup;
    this.args = args;
  }

  static NameResolver.Factory factory(HostPort target, HostLookup lookup) {
    return new NameResolver.Factory() {
      @Override
      public NameResolver newNameResolver(URI uri, Args args) {
        return new HostResolver(target, lookup, args);
      }

      @Override
      public String getDefaultScheme() {
        return "dns";
      }
    };
  }

  @Override
  public String getServiceAuthority() {
    return target.toString();
  }

  @Override
  public void start(Listener2 listener) {
    this.listener = listener;
    refresh();
  }

  @Override
  public void refresh() {
    if (listener != null && !isResolving && resolvedPeriod != lookup.period()) {
      isResolving = true;
      Objects.requireNonNull(args.getOffloadExecutor()).execute(this::resolve);
    }
  }

  private void resolve() {
    try {
      var unresolved = InetSocketAddress.createUnresolved(target.host(), target.port());
      var proxied = args.getProxyDetector().proxyFor(unresolved);
      if (proxied != null) {
        report(StatusOr.fromValue(List.of(new EquivalentAddressGroup(proxied))));
      } else {
        lookup.resolve(target.host(), found -> report(StatusOr.fromValue(withPort(found))));
      }
    } catch (IOException | RuntimeException e) {
      var reason = "Unable to resolve host " + target.host();
      report(StatusOr.fromStatus(Status.UNAVAILABLE.withDescription(reason).withCause(e)));
    }
  }

  private List<EquivalentAddressGroup> withPort(List<InetAddress> addresses) {
    return addresses.stream()
        .map(address -> new EquivalentAddressGroup(new InetSocketAddress(address, target.port())))
        .toList();
  }

  private void report(StatusOr<List<EquivalentAddressGroup>> addresses) {
    var result = ResolutionResult.newBuilder().setAddressesOrError(addresses).build();
    args.getSynchronizationContext()
        .execute(() -> {
          isResolving = false;
          resolvedPeriod = addresses.hasValue() ? lookup.period() : -1;
          if (listener != null) {
            // The channel itself retries after an error.
            var unused = listener.onResult2(result);
          }
        });
  }

  @Override
  public void shutdown() {
    listener = null;
  }
}
