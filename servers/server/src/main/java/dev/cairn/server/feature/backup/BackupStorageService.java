package dev.cairn.server.feature.backup;

import dev.cairn.backup.schedule.StorageProbe;
import dev.cairn.backup.storage.OutageWait;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.base.env.Env;
import dev.cairn.base.error.CairnException;
import dev.cairn.server.grpc.UnaryCalls;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Semaphore;
import kvproto.cairnpb.BackupStorageGrpc;
import kvproto.cairnpb.ProbeStorageRequest;
import kvproto.cairnpb.ProbeStorageResponse;

/// Serves `cairnpb.BackupStorage`: this store's part in the test of a schedule's storage.
/// Thread-safe.
final class BackupStorageService extends BackupStorageGrpc.BackupStorageImplBase {
  /// Each probe has a thread, which a storage that hangs may keep.
  private static final int PROBES_MAX = 8;

  private final long clusterId;
  private final Env env;
  private final PlaintextPolicy policy;
  private final Semaphore slots = new Semaphore(PROBES_MAX);

  BackupStorageService(long clusterId, Env env, PlaintextPolicy policy) {
    this.clusterId = clusterId;
    this.env = env;
    this.policy = policy;
  }

  @Override
  public void probeStorage(ProbeStorageRequest request, StreamObserver<ProbeStorageResponse> out) {
    if (request.getClusterId() != clusterId) {
      respond(out, "it belongs to cluster " + Long.toUnsignedString(clusterId));
    } else if (!slots.tryAcquire()) {
      respond(out, PROBES_MAX + " earlier tests of a storage have not ended");
    } else {
      env.loops().spawnOnPlatformThread("backup-probe", () -> probe(request, out));
    }
  }

  private void probe(ProbeStorageRequest request, StreamObserver<ProbeStorageResponse> out) {
    var error = "the test failed unexpectedly; see the store's log";
    var config = new StorageConfig(request.getStorageUrl(), request.getKeyFile());
    try (var storage = policy.open(config, env, OutageWait.NONE)) {
      var probe = new StorageProbe(storage, request.getProbeId());
      request.getStoreIdsList().forEach(store -> step(probe, request.getStep(), store));
      error = "";
    } catch (CairnException e) {
      error = String.valueOf(e.getMessage());
    } finally {
      slots.release();
      respond(out, error);
    }
  }

  private void step(StorageProbe probe, ProbeStorageRequest.Step step, long store) {
    switch (step) {
      case WRITE -> probe.write(clusterId, store);
      case READ -> probe.read(store);
      case DELETE -> probe.delete(store);
      case UNSPECIFIED, UNRECOGNIZED ->
          throw new StorageException("the step of the test is unknown");
    }
  }

  private static void respond(StreamObserver<ProbeStorageResponse> out, String error) {
    UnaryCalls.respond(out, ProbeStorageResponse.newBuilder().setError(error).build());
  }
}
