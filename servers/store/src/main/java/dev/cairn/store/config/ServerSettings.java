package dev.cairn.store.config;

import static dev.cairn.base.config.Online.Effect.AT_ONCE;
import static dev.cairn.base.config.Online.Effect.NEVER;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigChecks;
import dev.cairn.base.config.Default;
import dev.cairn.base.config.Online;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// The `[server]` section: addresses, labels and network limits.
///
/// @param addr `host:port` on which to serve gRPC to clients and other stores. Port 0 picks a free
///   port.
/// @param advertiseAddr gRPC address that PD gives to clients and other stores. Empty means `addr`;
///   required if that is a wildcard address.
/// @param statusAddr `host:port` on which to serve HTTP: status, readiness, metrics and
///   configuration.
/// @param advertiseStatusAddr Status address reported to PD. Empty means `status-addr`; if that is
///   a wildcard address, its port on the advertised gRPC host.
/// @param labels Location labels such as zone, rack and host, which PD uses to place replicas.
/// @param grpcConcurrency Number of event loop threads that serve gRPC requests. At least 1. Grows
///   with the machine.
/// @param grpcConcurrentStream Maximum number of concurrent calls on one connection. At least 1.
/// @param inFlightMax Memory for all requests in flight, above which new ones get ServerIsBusy.
///   Capped at 40% of the heap; not 0.
/// @param snapIoMaxBytesPerSec Most bytes per second for all snapshots sent and received. Below it,
///   the rate follows the latency of requests. 0 means no limit.
/// @param concurrentSendSnapLimit Maximum number of snapshots generated and sent at once. At least
///   1.
/// @param concurrentRecvSnapLimit Maximum number of snapshots received at once. At least 1.
/// @param shutdownWait How long a graceful stop waits for its leader transfers.
/// @param grpcCompressionType Compression of what is sent to other stores: `none` or `gzip`.
///   `deflate` means `gzip`.
public record ServerSettings(
    @Default("127.0.0.1:20160") @Online(NEVER) String addr,
    @Default("") @Online(NEVER) String advertiseAddr,
    @Default("127.0.0.1:20180") @Online(NEVER) String statusAddr,
    @Default("") @Online(NEVER) String advertiseStatusAddr,
    @Default("") Map<String, String> labels,
    @Default("2") int grpcConcurrency,
    @Default("1024") int grpcConcurrentStream,
    @Default("256MiB") ByteSize inFlightMax,
    @Default("1GiB") @Online(AT_ONCE) ByteSize snapIoMaxBytesPerSec,
    @Default("32") int concurrentSendSnapLimit,
    @Default("32") int concurrentRecvSnapLimit,
    @Default("5s") @Online(AT_ONCE) Duration shutdownWait,
    @Default("none") String grpcCompressionType) {
  public ServerSettings {
    labels = Map.copyOf(labels);
    ConfigChecks.requireAtLeastOne("grpc-concurrency", grpcConcurrency);
    ConfigChecks.requireAtLeastOne("grpc-concurrent-stream", grpcConcurrentStream);
    ConfigChecks.requireNonZero("in-flight-max", inFlightMax);
    ConfigChecks.requireAtLeastOne("concurrent-send-snap-limit", concurrentSendSnapLimit);
    ConfigChecks.requireAtLeastOne("concurrent-recv-snap-limit", concurrentRecvSnapLimit);
    if (!List.of("none", "gzip", "deflate").contains(grpcCompressionType)) {
      throw new IllegalArgumentException(
          "grpc-compression-type must be none, gzip or deflate, not '%s'"
              .formatted(grpcCompressionType));
    }
  }
}
