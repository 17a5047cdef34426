package dev.cairn.it.memory;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import kvproto.etcdserverpb.CompactionRequest;
import kvproto.etcdserverpb.DeleteRangeRequest;
import kvproto.etcdserverpb.LeaseGrantRequest;
import kvproto.etcdserverpb.LeaseRevokeRequest;
import kvproto.etcdserverpb.LeaseTimeToLiveRequest;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.RangeResponse;
import kvproto.etcdserverpb.RequestOp;
import kvproto.etcdserverpb.TxnRequest;
import kvproto.etcdserverpb.WatchCreateRequest;
import kvproto.etcdserverpb.WatchRequest;
import kvproto.etcdserverpb.WatchResponse;
import kvproto.pdpb.GlobalConfigItem;
import kvproto.pdpb.LoadGlobalConfigRequest;
import kvproto.pdpb.StoreGlobalConfigRequest;
import kvproto.pdpb.WatchGlobalConfigRequest;

/// PD's etcd keys, through each of their three APIs, with the space quota used up.
record EtcdCases(Catalog catalog, GrpcCaller pd) {
  /// With this prefix they are also items of the global config.
  private static final String PREFIX = "/global/config/";

  private static final ByteString START = ByteString.copyFromUtf8(PREFIX);
  private static final ByteString END = ByteString.copyFromUtf8(PREFIX + "~");
  private static final ByteString LARGE = ByteString.copyFrom(new byte[1 << 20]);
  private static final long LEASE = 7;
  private static final int OPERATIONS_MAX = 128;
  private static final int CALLERS = 16;

  void addWritesAndReads() {
    var leases = catalog.service(pd, "etcdserverpb.Lease");
    leases.add(
        "LeaseGrant", "an hour", () -> LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(3600));
    addWrites();
    addReads();
    addWatches();
    leases.add(
        "LeaseTimeToLive",
        "long keys",
        () -> LeaseTimeToLiveRequest.newBuilder().setID(LEASE).setKeys(true));
    leases.addPlain("LeaseKeepAlive LeaseLeases");
    addMembership();
  }

  void addDeletions() {
    catalog
        .service(pd, "etcdserverpb.Lease")
        .add("LeaseRevoke", "long keys", () -> LeaseRevokeRequest.newBuilder().setID(LEASE));

    var kv = catalog.service(pd, "etcdserverpb.KV");
    kv.add(
        "DeleteRange",
        "small pairs",
        () ->
            DeleteRangeRequest.newBuilder().setKey(key("small")).setRangeEnd(END).setPrevKv(true));
    catalog
        .service(pd, "meta_storagepb.MetaStorage")
        .add(
            "Delete",
            "large values",
            () ->
                kvproto.meta_storagepb.DeleteRequest.newBuilder()
                    .setKey(START)
                    .setRangeEnd(END)
                    .setPrevKv(true));
    catalog.addRefusable(
        "etcdserverpb.KV/Compact",
        "everything",
        () ->
            pd.call(
                "etcdserverpb.KV/Compact", CompactionRequest.newBuilder().setRevision(revision())));
  }

  private void addMembership() {
    catalog
        .service(pd, "etcdserverpb.Cluster")
        .addPlain("MemberAdd MemberRemove MemberUpdate MemberList MemberPromote");
    var maintenance = catalog.service(pd, "etcdserverpb.Maintenance");
    maintenance.addPlain("Alarm Status MoveLeader");
    maintenance.addUnsupported("Defragment Hash HashKV Snapshot");
    var auth = catalog.service(pd, "etcdserverpb.Auth");
    auth.addPlain("Authenticate");
    auth.addUnsupported(
        """
        AuthEnable AuthDisable UserAdd UserGet UserList UserDelete UserChangePassword UserGrantRole
        UserRevokeRole RoleAdd RoleGet RoleList RoleDelete RoleGrantPermission RoleRevokePermission
        """);
  }

  private static ByteString key(String name) {
    return ByteString.copyFromUtf8(PREFIX + name);
  }

  private static RangeRequest.Builder all() {
    return RangeRequest.newBuilder().setKey(START).setRangeEnd(END);
  }

  private long revision() {
    return pd.call("etcdserverpb.KV/Range", all().setCountOnly(true))
        .last(RangeResponse.class)
        .getHeader()
        .getRevision();
  }

  private void addWrites() {
    var kv = catalog.service(pd, "etcdserverpb.KV");
    kv.add(
        "Txn",
        "many small pairs",
        () ->
            nested(
                IntStream.range(0, 64 * 64)
                    .mapToObj(i ->
                        RequestOp.newBuilder()
                            .setRequestPut(PutRequest.newBuilder().setKey(key("small/" + i)))
                            .build())
                    .toList()));
    kv.add(
        "Txn",
        "long keys",
        () -> {
          var txn = TxnRequest.newBuilder();
          for (int i = 0; i < OPERATIONS_MAX; i++) {
            txn.addSuccessBuilder()
                .getRequestPutBuilder()
                .setKey(key("long/" + i + "k".repeat(11_000)))
                .setLease(LEASE);
          }
          return txn;
        });
    catalog
        .service(pd, "pdpb.PD")
        .add(
            "StoreGlobalConfig",
            "a large value",
            () ->
                StoreGlobalConfigRequest.newBuilder()
                    .addChanges(GlobalConfigItem.newBuilder().setName("large").setPayload(LARGE)));
    catalog
        .service(pd, "meta_storagepb.MetaStorage")
        .add(
            "Put",
            "a large value",
            () ->
                kvproto.meta_storagepb.PutRequest.newBuilder()
                    .setKey(key("large"))
                    .setValue(LARGE)
                    .setPrevKv(true));
    catalog.add(
        "etcdserverpb.KV/Put",
        "large values until the quota is used up",
        () ->
            Catalog.untilRefused(i ->
                pd.call(
                    "etcdserverpb.KV/Put",
                    PutRequest.newBuilder().setKey(key("large/" + i)).setValue(LARGE))));
  }

  /// A transaction of transactions can have many more operations than a flat one.
  private static TxnRequest.Builder nested(List<RequestOp> operations) {
    var txn = TxnRequest.newBuilder();
    for (int from = 0; from < operations.size(); from += 64) {
      txn.addSuccessBuilder()
          .getRequestTxnBuilder()
          .addAllSuccess(operations.subList(from, from + 64));
    }
    return txn;
  }

  private void addReads() {
    var kv = catalog.service(pd, "etcdserverpb.KV");
    kv.add(
        "Range",
        "everything, sorted",
        () ->
            all()
                .setSortTarget(RangeRequest.SortTarget.MOD)
                .setSortOrder(RangeRequest.SortOrder.DESCEND));
    catalog.add(
        "etcdserverpb.KV/Range",
        "everything, by many callers",
        () -> Catalog.atOnce(CALLERS, () -> pd.call("etcdserverpb.KV/Range", all())));
    for (boolean keysOnly : List.of(false, true)) {
      var range = RequestOp.newBuilder().setRequestRange(all().setKeysOnly(keysOnly)).build();
      kv.add(
          "Txn",
          "everything many times, keys only " + keysOnly,
          () -> nested(Collections.nCopies(64 * 64, range)));
    }
    catalog
        .service(pd, "meta_storagepb.MetaStorage")
        .add(
            "Get",
            "everything",
            () -> kvproto.meta_storagepb.GetRequest.newBuilder().setKey(START).setRangeEnd(END));
    var config = catalog.service(pd, "pdpb.PD");
    config.add("LoadGlobalConfig", "everything", LoadGlobalConfigRequest::newBuilder);
    config.add(
        "LoadGlobalConfig",
        "a large value many times",
        () ->
            LoadGlobalConfigRequest.newBuilder()
                .addAllNames(Collections.nCopies(OPERATIONS_MAX, "large")));
  }

  /// The history is compacted while the quota is used up, so each watch reads the last revision.
  private void addWatches() {
    var watches = catalog.service(pd, "etcdserverpb.Watch");
    watches.addStream(
        "Watch",
        "many watches of a large value",
        () ->
            watches(
                200,
                WatchCreateRequest.newBuilder()
                    .setKey(START)
                    .setRangeEnd(END)
                    .setStartRevision(revision())
                    .setPrevKv(true)),
        () -> after(50, response -> ((WatchResponse) response).getEventsCount() > 0));
    watches.addStream(
        "Watch",
        "many watches of a long key",
        () -> watches(250, WatchCreateRequest.newBuilder().setKey(LARGE)),
        () -> after(250, _ -> true));
    catalog
        .service(pd, "meta_storagepb.MetaStorage")
        .addStream(
            "Watch",
            "a large value",
            () ->
                List.of(
                    kvproto.meta_storagepb.WatchRequest.newBuilder()
                        .setKey(START)
                        .setRangeEnd(END)
                        .setStartRevision(revision())
                        .setPrevKv(true)),
            () -> _ -> true);
    catalog
        .service(pd, "pdpb.PD")
        .addStream(
            "WatchGlobalConfig",
            "a large value",
            () -> List.of(WatchGlobalConfigRequest.newBuilder().setRevision(revision())),
            () -> _ -> true);
  }

  private static List<WatchRequest.Builder> watches(int count, WatchCreateRequest.Builder watch) {
    return Collections.nCopies(count, WatchRequest.newBuilder().setCreateRequest(watch));
  }

  private static Predicate<Message> after(int count, Predicate<Message> counts) {
    var left = new AtomicInteger(count);
    return response -> counts.test(response) && left.decrementAndGet() == 0;
  }
}
