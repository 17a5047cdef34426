package dev.cairn.benchmarks.br;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.net.json.Json;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.tls.Tls;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.Context;
import kvproto.metapb.Store;
import kvproto.pdpb.Region;
import org.jspecify.annotations.Nullable;

/// Blocking calls to PD and the stores, with BR's retries. Thread-safe.
final class BrConnection implements AutoCloseable {
  /// The TTL of all that BR renews while it runs.
  static final Duration HOLD = Duration.ofHours(1);

  static final String REQUEST_SOURCE = "internal_br_br";

  /// BR's limits for the import of a file.
  private static final int ATTEMPTS = 16;

  private static final long FIRST_PAUSE_MILLIS = 40;
  private static final long LONGEST_PAUSE_MILLIS = 10_000;

  private final ClusterConnection cluster;
  private final JsonHttpClient http;
  private final HostPort pdAddress;
  private final APIVersion apiVersion;
  private final Map<Long, String> addresses = new ConcurrentHashMap<>();
  private volatile BrListener listener = new BrListener() {};

  BrConnection(List<String> pd, Tls tls, APIVersion apiVersion, Duration timeout) {
    this.pdAddress = HostPort.parse(pd.getFirst(), "pd");
    this.cluster = ClusterConnection.connect(pd, timeout, 1, tls);
    this.http = new JsonHttpClient(timeout, tls);
    this.apiVersion = apiVersion;
  }

  APIVersion apiVersion() {
    return apiVersion;
  }

  Duration timeout() {
    return cluster.timeout();
  }

  BrListener listener() {
    return listener;
  }

  void setListener(BrListener listener) {
    this.listener = listener;
  }

  <T> T pd(Function<PdClient, CompletableFuture<T>> call) {
    return PdClient.await(call.apply(cluster.pd()));
  }

  List<Store> stores() {
    var stores = pd(client -> client.stores(false));
    stores.forEach(store -> addresses.put(store.getId(), store.getAddress()));
    return stores;
  }

  /// The Region of a stored key. Its leader is known.
  Region region(ByteString key) {
    return pd(client -> client.region(key))
        .filter(region -> region.getLeader().getStoreId() != 0)
        .orElseThrow(() -> new RetryException("PD knows no leader of a Region"));
  }

  /// The Regions that cover a range of stored keys without a gap. Their leaders are known.
  List<Region> regions(ByteString start, ByteString end) {
    var regions = pd(client -> client.scanRegions(start, end, 0));
    var next = start;
    for (var region : regions) {
      var meta = region.getRegion();
      if (Bounds.ORDER.compare(meta.getStartKey(), next) > 0
          || region.getLeader().getStoreId() == 0) {
        break;
      }
      next = meta.getEndKey();
      if (next.isEmpty() || !Bounds.isBefore(next, end)) {
        return regions;
      }
    }
    throw new RetryException("PD's Regions have a gap or lack a leader");
  }

  /// The context of BR's own requests, which name no API version.
  static Context.Builder context(Region region) {
    return Context.newBuilder()
        .setRegionId(region.getRegion().getId())
        .setRegionEpoch(region.getRegion().getRegionEpoch())
        .setPeer(region.getLeader());
  }

  /// The context of the requests that BR sends through client-go.
  Context.Builder clientContext(Region region, ByteString key) {
    var context = context(region);
    if (apiVersion == APIVersion.V2) {
      int keyspace = key.substring(0, Integer.BYTES).asReadOnlyByteBuffer().getInt() & 0xffffff;
      context.setApiVersion(apiVersion).setKeyspaceId(keyspace);
    }
    return context;
  }

  <Q, R> R call(long store, MethodDescriptor<Q, R> method, Q request) {
    return ClientCalls.blockingUnaryCall(channel(store), method, callOptions(), request);
  }

  <Q, R> void stream(long store, MethodDescriptor<Q, R> method, Q request, Consumer<R> responses) {
    ClientCalls.blockingServerStreamingCall(channel(store), method, callOptions(), request)
        .forEachRemaining(responses);
  }

  private CallOptions callOptions() {
    return CallOptions.DEFAULT.withDeadlineAfter(timeout());
  }

  private Channel channel(long store) {
    if (!addresses.containsKey(store)) {
      stores();
    }
    var address = Objects.requireNonNull(addresses.get(store), "PD lists every peer's store");
    cluster.channels().retryNow(address);
    return cluster.channels().channel(address);
  }

  JsonNode storeConfig(Store store) {
    var address = HostPort.parse(store.getStatusAddress(), "status address");
    return parse(send("GET", http.uri(address, "/config"), null, Set.of(200)));
  }

  JsonNode getFromPd(String path) {
    return parse(send("GET", http.uri(pdAddress, "/pd/api/v1/" + path), null, Set.of(200)));
  }

  void postToPd(String path, Map<String, ?> body, Set<Integer> acceptedStatuses) {
    var uri = http.uri(pdAddress, "/pd/api/v1/" + path);
    send("POST", uri, Json.MAPPER.valueToTree(body).toString(), acceptedStatuses);
  }

  private String send(String method, URI uri, @Nullable String body, Set<Integer> accepted) {
    return retrying(() -> {
      try {
        var response = http.send(method, uri, body);
        if (accepted.contains(response.statusCode())) {
          return response.body();
        }
        var failure = method + " " + uri + ": " + response.statusCode() + " " + response.body();
        throw response.statusCode() >= 500 ? new RetryException(failure) : new BrException(failure);
      } catch (IOException e) {
        throw new RetryException(method + " " + uri, e);
      }
    });
  }

  private static JsonNode parse(String json) {
    try {
      return Json.MAPPER.readTree(json);
    } catch (IOException e) {
      throw new BrException("not JSON: " + json, e);
    }
  }

  /// Repeats `step` after a [RetryException], and while a store is unavailable.
  <T> T retrying(Supplier<T> step) {
    for (int attempt = 1; ; attempt++) {
      try {
        return step.get();
      } catch (RetryException | StatusRuntimeException e) {
        boolean isPermanent =
            e instanceof StatusRuntimeException failed
                && failed.getStatus().getCode() != Status.Code.UNAVAILABLE;
        if (isPermanent || attempt == ATTEMPTS) {
          throw new BrException("attempt " + attempt + " failed: " + e.getMessage(), e);
        }
        listener.onRetry(String.valueOf(e.getMessage()));
        pause(Duration.ofMillis(Math.min(FIRST_PAUSE_MILLIS << attempt, LONGEST_PAUSE_MILLIS)));
      }
    }
  }

  void runRetrying(Runnable step) {
    retrying(() -> {
      step.run();
      return true;
    });
  }

  static void pause(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new BrException("interrupted", e);
    }
  }

  /// Runs `action` for at most `limit` items at once, waits for all, and throws the first failure.
  static <T> void inParallel(List<T> items, int limit, Consumer<T> action) {
    var failures = new ConcurrentLinkedQueue<Throwable>();
    try (var threads = Executors.newFixedThreadPool(limit, Thread.ofVirtual().factory())) {
      for (var item : items) {
        var _ =
            CompletableFuture.runAsync(() -> action.accept(item), threads)
                .whenComplete((_, thrown) -> {
                  if (thrown != null) {
                    failures.add(Objects.requireNonNullElse(thrown.getCause(), thrown));
                  }
                });
      }
    }
    switch (failures.peek()) {
      case null -> {}
      case RuntimeException failure -> throw failure;
      case Throwable failure -> throw new BrException(failure.toString(), failure);
    }
  }

  @Override
  public void close() {
    http.close();
    cluster.close();
  }
}
