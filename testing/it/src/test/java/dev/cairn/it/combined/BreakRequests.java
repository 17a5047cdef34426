package dev.cairn.it.combined;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.UncheckedExecutionException;
import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.rpc.placement.PdClient;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import kvproto.cairnpb.RestoreGrpc;
import kvproto.cairnpb.RestoreRecord;
import kvproto.cairnpb.RestoreWriteRequest;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.DeleteRangeRequest;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.UnsafeDestroyRangeRequest;
import kvproto.kvrpcpb.UnsafeDestroyRangeResponse;
import kvproto.metapb.Peer;
import kvproto.pdpb.Region;
import kvproto.tikvpb.TikvGrpc;

/// Sends the requests of one [Break]. It uses no client, whose retries would hide that an outcome
/// was undetermined.
final class BreakRequests {
  private static final KeyCodec CODEC = KeyCodec.txn(Keyspace.FOLLOWED.id());
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// A deletion that was given up could still run, at the start of the next fault.
  private static final Duration DELETION_TIMEOUT = Duration.ofMinutes(2);

  private final ClusterConnection admin;
  private final Break planned;
  private final long importTs;
  private final Map<Long, String> addresses = new HashMap<>();
  private final Set<Long> destroyedOn = new HashSet<>();
  private final Set<Long> emptyOn = new HashSet<>();

  BreakRequests(ClusterConnection admin, Break planned, long importTs) {
    this.admin = admin;
    this.planned = planned;
    this.importTs = importTs;
  }

  /// Returns once the break has its effect. Throws a `CairnException` if it needs another attempt.
  void attempt() {
    if (addresses.isEmpty()) {
      PdClient.await(admin.pd().stores(false))
          .forEach(store -> addresses.put(store.getId(), store.getAddress()));
    }
    switch (planned.kind()) {
      case DELETION -> delete();
      case DESTRUCTION -> destroy();
      case IMPORT -> ingest();
    }
  }

  private void delete() {
    var end = wire(planned.end());
    for (var start = wire(planned.prefix()); !start.equals(end); ) {
      var region = region(start);
      var until =
          contains(region, end)
              ? end
              : CODEC.firstFrom(Key.of(region.getRegion().getEndKey().toByteArray()));
      var request =
          DeleteRangeRequest.newBuilder()
              .setContext(context(region, region.getLeader()))
              .setStartKey(start)
              .setEndKey(until);
      var response =
          call(
              region.getLeader(),
              TikvGrpc.getKvDeleteRangeMethod(),
              request.build(),
              DELETION_TIMEOUT);
      require(!response.hasRegionError(), response);
      assertThat(response.getError()).isEmpty();
      start = until;
    }
  }

  private void ingest() {
    var rest = new TreeMap<>(planned.pairs());
    while (!rest.isEmpty()) {
      var region = region(wire(rest.firstKey()));
      var request =
          RestoreWriteRequest.newBuilder()
              .setContext(context(region, region.getLeader()).clearApiVersion())
              .setRawFormat(RawFormat.V2.name())
              .setCommitTs(importTs)
              .setIngest(true);
      do {
        var pair = rest.pollFirstEntry();
        request.addRecords(
            RestoreRecord.newBuilder()
                .setKey(SecuredSite.stored(CODEC, pair.getKey()))
                .setValue(ByteString.copyFromUtf8(Values.content(pair.getValue()))));
      } while (!rest.isEmpty() && contains(region, wire(rest.firstKey())));
      var response =
          call(region.getLeader(), RestoreGrpc.getWriteMethod(), request.build(), TIMEOUT);
      require(!response.hasRegionError() && response.getError().isEmpty(), response);
    }
  }

  private void destroy() {
    var request =
        UnsafeDestroyRangeRequest.newBuilder()
            .setStartKey(wire(planned.prefix()))
            .setEndKey(wire(planned.end()))
            .build();
    var calls = new HashMap<Long, ListenableFuture<UnsafeDestroyRangeResponse>>();
    addresses.forEach((store, address) -> {
      if (!destroyedOn.contains(store)) {
        calls.put(
            store, admin.call(address, TikvGrpc.getUnsafeDestroyRangeMethod(), request, TIMEOUT));
      }
    });
    var failures = new HashMap<Long, String>();
    calls.forEach((store, call) -> {
      try {
        var response = await(call);
        require(response.getError().isEmpty(), response.getError());
        destroyedOn.add(store);
      } catch (UnavailableException e) {
        failures.put(store, e.getMessage());
      }
    });
    require(failures.isEmpty(), failures);
    for (long store : addresses.keySet()) {
      if (!emptyOn.contains(store)) {
        planned.pairs().keySet().forEach(key -> requireAbsent(key, store));
        emptyOn.add(store);
      }
    }
  }

  /// The request bypasses Raft, so a replica that was behind can get the keys after it.
  private void requireAbsent(String key, long store) {
    var region = region(wire(key));
    var peer =
        region.getRegion().getPeersList().stream()
            .filter(candidate -> candidate.getStoreId() == store)
            .findFirst();
    require(peer.isPresent(), "no replica on store " + store);
    var request =
        GetRequest.newBuilder()
            .setContext(context(region, peer.get()).setReplicaRead(true))
            .setKey(wire(key))
            .setVersion(PdClient.await(admin.pd().timestamp()));
    var response = call(peer.get(), TikvGrpc.getKvGetMethod(), request.build(), TIMEOUT);
    require(!response.hasRegionError() && !response.hasError(), response);
    if (!response.getValue().isEmpty()) {
      destroyedOn.clear();
      emptyOn.clear();
      throw new UnavailableException("store " + store + " still has " + key, null);
    }
  }

  private Region region(ByteString wire) {
    var found = PdClient.await(admin.pd().region(stored(wire)));
    require(found.isPresent() && found.get().getLeader().getStoreId() != 0, "no leader");
    return found.get();
  }

  /// For a key that is not before the Region.
  private static boolean contains(Region region, ByteString wire) {
    var end = region.getRegion().getEndKey();
    return end.isEmpty()
        || ByteString.unsignedLexicographicalComparator().compare(stored(wire), end) < 0;
  }

  private static Context.Builder context(Region region, Peer peer) {
    return Context.newBuilder()
        .setApiVersion(APIVersion.V2)
        .setRegionId(region.getRegion().getId())
        .setRegionEpoch(region.getRegion().getRegionEpoch())
        .setPeer(peer);
  }

  private static ByteString wire(String key) {
    return CODEC.toWire(ByteString.copyFromUtf8(key));
  }

  private static ByteString stored(ByteString wire) {
    return ByteString.copyFrom(CODEC.toStored(wire).bytes());
  }

  private <Q, R> R call(Peer to, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
    return await(admin.call(addresses.get(to.getStoreId()), method, request, timeout));
  }

  private static <R> R await(ListenableFuture<R> call) {
    try {
      return Futures.getUnchecked(call);
    } catch (UncheckedExecutionException e) {
      throw new UnavailableException(String.valueOf(e.getCause()), e);
    }
  }

  private static void require(boolean holds, Object failure) {
    if (!holds) {
      throw new UnavailableException(failure.toString().replaceAll("\\s+", " "), null);
    }
  }
}
