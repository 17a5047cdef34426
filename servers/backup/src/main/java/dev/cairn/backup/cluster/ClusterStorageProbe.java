package dev.cairn.backup.cluster;

import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.rpc.channel.StatusText;
import dev.cairn.rpc.placement.PdClient;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Function;
import kvproto.cairnpb.BackupStorageGrpc;
import kvproto.cairnpb.ProbeStorageRequest;
import kvproto.cairnpb.ProbeStorageRequest.Step;
import kvproto.cairnpb.ProbeStorageResponse;
import kvproto.metapb.Store;

/// Has all stores take the steps of a [dev.cairn.backup.schedule.StorageProbe].
final class ClusterStorageProbe {
  private static final Duration TIMEOUT_MIN = Duration.ofSeconds(60);
  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(2);

  private final ClusterConnection cluster;
  private final ProbeStorageRequest template;
  private final List<Store> stores;
  private final List<String> warnings = new ArrayList<>();

  private ClusterStorageProbe(ClusterConnection cluster, StorageConfig storage) {
    this.cluster = cluster;
    this.template =
        ProbeStorageRequest.newBuilder()
            .setClusterId(PdClient.await(cluster.pd().clusterId()))
            .setStorageUrl(storage.url())
            .setKeyFile(storage.keyFile())
            .setProbeId(PdClient.await(cluster.pd().timestamp()))
            .build();
    this.stores = new ArrayList<>(PdClient.await(cluster.pd().stores(false)));
  }

  /// Blocks, and throws [CairnException] unless the stores can write, read and delete. Returns
  /// warnings about the stores that are down and lead no Region, which are left out.
  static List<String> run(ClusterConnection cluster, StorageConfig storage) {
    var probe = new ClusterStorageProbe(cluster, storage);
    var failure = probe.run(Step.WRITE).or(() -> probe.run(Step.READ));
    var deletion = probe.run(Step.DELETE);
    var first = failure.or(() -> deletion);
    if (first.isPresent()) {
      throw first.get();
    }
    if (probe.stores.isEmpty()) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, "no store is up to test the storage");
    }
    return List.copyOf(probe.warnings);
  }

  /// Throws [StorageException] if `storage` is not encrypted, and a store refuses to open it.
  /// Nothing is written. A store that does not answer is left out, since it makes the same check
  /// before it writes.
  static void requireAccepted(ClusterConnection cluster, StorageConfig storage) {
    if (storage.isEncrypted()) {
      return;
    }
    var probe = new ClusterStorageProbe(cluster, storage);
    probe
        .callAll(_ -> probe.template, OPEN_TIMEOUT)
        .forEach((store, call) -> {
          if (call.state() == Future.State.SUCCESS && !call.resultNow().getError().isEmpty()) {
            throw probe.failure(store, call).orElseThrow();
          }
        });
  }

  /// Waits for all stores, and returns the first failure.
  private Optional<CairnException> run(Step step) {
    var timeout = cluster.timeout().compareTo(TIMEOUT_MIN) > 0 ? cluster.timeout() : TIMEOUT_MIN;
    var failures = new ArrayList<CairnException>();
    callAll(store -> request(step, store), timeout)
        .forEach((store, call) -> failure(store, call).ifPresent(failures::add));
    return failures.stream().findFirst();
  }

  private ProbeStorageRequest request(Step step, Store store) {
    var request = template.toBuilder().setStep(step);
    (step == Step.READ ? stores : List.of(store)).forEach(one -> request.addStoreIds(one.getId()));
    return request.build();
  }

  /// Returns once all calls are done.
  private Map<Store, Future<ProbeStorageResponse>> callAll(
      Function<Store, ProbeStorageRequest> request, Duration timeout) {
    var calls = new LinkedHashMap<Store, Future<ProbeStorageResponse>>();
    for (var store : stores) {
      calls.put(
          store,
          cluster.call(
              store.getAddress(),
              BackupStorageGrpc.getProbeStorageMethod(),
              request.apply(store),
              timeout));
    }
    while (!calls.values().stream().allMatch(Future::isDone)) {
      StoreFlushCall.pause();
    }
    return calls;
  }

  private Optional<CairnException> failure(Store store, Future<ProbeStorageResponse> call) {
    var name = "store %d (%s)".formatted(store.getId(), store.getAddress());
    if (call.state() == Future.State.SUCCESS) {
      return Optional.of(call.resultNow().getError())
          .filter(error -> !error.isEmpty())
          .map(error -> new StorageException(name + " cannot use the storage: " + error));
    }
    var cause = call.state() == Future.State.FAILED ? call.exceptionNow() : null;
    var status = cause == null ? Status.CANCELLED : Status.fromThrowable(cause);

    if (status.getCode() == Status.Code.UNAVAILABLE && leadsNothing(store)) {
      stores.remove(store);
      warnings.add(name + " is unavailable, so its access to the storage is not tested");
      return Optional.empty();
    }
    return Optional.of(
        new CairnException(
            ErrorCode.REQUEST_FAILED,
            name + " has not finished its test of the storage: " + StatusText.of(status),
            cause));
  }

  /// PD has the leader 0 for a Region of which it has no heartbeat yet.
  private boolean leadsNothing(Store store) {
    var leading = new LogTaskAdmin(cluster.pd()).leadingStores();
    return !leading.contains(0L) && !leading.contains(store.getId());
  }
}
