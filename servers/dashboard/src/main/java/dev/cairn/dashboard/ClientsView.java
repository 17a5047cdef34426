package dev.cairn.dashboard;

import com.google.protobuf.ByteString;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.rpc.placement.ClientBlocks;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import kvproto.cairnpb.ClientLoad;
import kvproto.cairnpb.ClientReport;
import kvproto.cairnpb.DeadlockRecord;
import kvproto.cairnpb.HeldLock;
import org.jspecify.annotations.Nullable;

/// Who holds the locks and causes the load, from the stores' latest reports. An empty client of a
/// lock is unknown; that of a load stands for all that are not listed.
record ClientsView(LeaderState leader, StoreActivities activities) implements DashboardView {
  /// A lock that has been blocking others for this long degrades the cluster.
  private static final long BLOCKING_MILLIS_MIN = 15_000;

  private static final int ROWS_MAX = 50;
  private static final Comparator<HeldLock> BY_BLOCKING_TIME =
      Comparator.comparingLong(HeldLock::getBlockingMs);

  /// Those that block others first. It uses no figure that changes with each report.
  private static final Comparator<HeldLock> LOCK_ORDER =
      Comparator.comparing((HeldLock lock) -> lock.getBlockingMs() == 0)
          .thenComparingLong(HeldLock::getStartTs)
          .thenComparing(HeldLock::getKey, ByteString.unsignedLexicographicalComparator());

  /// @param unreported the stores without a current report, whose clients and locks are missing
  record Clients(
      List<Lock> locks,
      List<RequestsView.Contended> contended,
      List<Deadlock> deadlocks,
      List<Load> load,
      Set<String> blocked,
      List<String> unreported) {}

  /// One lock of a transaction on a store.
  ///
  /// @param ageMillis that of the transaction
  record Lock(
      String transaction,
      String client,
      long ageMillis,
      @Nullable String keyspace,
      KeyJson key,
      String region,
      int waiters,
      List<String> waitingClients,
      long blockingMillis) {}

  /// A lock request that failed because it would have closed a cycle.
  record Deadlock(
      long time,
      @Nullable String keyspace,
      KeyJson key,
      String transaction,
      String client,
      String holder,
      String holderClient) {}

  /// Per second, over all stores.
  record Load(String client, double requests, double bytes, double scannedKeys, double rejections) {
    private Load plus(Load other) {
      return new Load(
          client,
          requests + other.requests,
          bytes + other.bytes,
          scannedKeys + other.scannedKeys,
          rejections + other.rejections);
    }
  }

  @Override
  public Clients answer(ViewRequest request) {
    var reports = activities.clientReports();
    var unreported =
        leader.driver().stores().stream()
            .filter(store -> store.meta().state() != StoreMeta.State.TOMBSTONE)
            .map(StoreInfo::id)
            .filter(id -> !reports.containsKey(id))
            .map(Long::toUnsignedString)
            .toList();
    return new Clients(
        locks(reports).stream().limit(ROWS_MAX).map(lock -> toJson(lock, request)).toList(),
        requests().contended(request),
        deadlocks(reports, request),
        load(reports),
        ClientBlocks.names(leader.etcdKeys().apply(ClientBlocks.DIRECTORY)),
        unreported);
  }

  RequestsView requests() {
    return new RequestsView(activities, leader.keyspaces());
  }

  /// Describes the transactions that have been blocking others for long. It names no key.
  List<String> blockingTransactions() {
    var longest = new TreeMap<Long, HeldLock>();
    locks(activities.clientReports()).stream()
        .filter(lock -> lock.getBlockingMs() >= BLOCKING_MILLIS_MIN)
        .forEach(
            lock -> longest.merge(lock.getStartTs(), lock, BinaryOperator.maxBy(BY_BLOCKING_TIME)));
    return longest.values().stream()
        .map(lock ->
            "Transaction %s%s has been blocking others for %s; see 'cairn ctl clients'"
                .formatted(
                    Long.toUnsignedString(lock.getStartTs()),
                    lock.getClient().isEmpty() ? "" : " of the client '" + lock.getClient() + "'",
                    Wording.duration(lock.getBlockingMs())))
        .toList();
  }

  /// A store that has not seen a transaction's requests gets its client from one that has. After a
  /// change of leader, two stores may report the same lock.
  private static List<HeldLock> locks(Map<Long, ClientReport> reports) {
    var all = reports.values().stream().flatMap(report -> report.getLocksList().stream()).toList();
    var clients = new HashMap<Long, String>();
    all.stream()
        .filter(lock -> !lock.getClient().isEmpty())
        .forEach(lock -> clients.put(lock.getStartTs(), lock.getClient()));
    var distinct = new HashMap<List<?>, HeldLock>();
    for (var lock : all) {
      var place = lock.getKey().isEmpty() ? lock.getRegionId() : lock.getKey();
      distinct.merge(
          List.of(lock.getStartTs(), place), lock, BinaryOperator.maxBy(BY_BLOCKING_TIME));
    }
    return distinct.values().stream()
        .map(
            lock -> lock.toBuilder().setClient(clients.getOrDefault(lock.getStartTs(), "")).build())
        .sorted(LOCK_ORDER)
        .toList();
  }

  private Lock toJson(HeldLock lock, ViewRequest request) {
    var shown = leader.keyspaces().shown(lock.getKey(), request);
    return new Lock(
        Long.toUnsignedString(lock.getStartTs()),
        lock.getClient(),
        Math.max(0, leader.clock().wallMillis() - Timestamps.physicalMillis(lock.getStartTs())),
        shown.keyspace(),
        shown.key(),
        Long.toUnsignedString(lock.getRegionId()),
        lock.getWaiters(),
        lock.getWaitingClientsList(),
        lock.getBlockingMs());
  }

  private List<Deadlock> deadlocks(Map<Long, ClientReport> reports, ViewRequest request) {
    return reports.values().stream()
        .flatMap(report -> report.getDeadlocksList().stream())
        .map(one -> toJson(one, request))
        .sorted(Comparator.comparingLong(Deadlock::time).reversed())
        .limit(ROWS_MAX)
        .toList();
  }

  private Deadlock toJson(DeadlockRecord one, ViewRequest request) {
    var shown = leader.keyspaces().shown(one.getKey(), request);
    return new Deadlock(
        one.getUnixMs(),
        shown.keyspace(),
        shown.key(),
        Long.toUnsignedString(one.getStartTs()),
        one.getClient(),
        Long.toUnsignedString(one.getHolderTs()),
        one.getHolderClient());
  }

  /// By bytes, with all that are not listed last.
  private static List<Load> load(Map<Long, ClientReport> reports) {
    var byClient = new HashMap<String, Load>();
    for (var report : reports.values()) {
      for (var one : report.getLoadList()) {
        byClient.merge(one.getClient(), toJson(one), Load::plus);
      }
    }
    return byClient.values().stream()
        .sorted(
            Comparator.comparing((Load one) -> one.client.isEmpty())
                .thenComparingDouble(one -> -one.bytes))
        .toList();
  }

  private static Load toJson(ClientLoad one) {
    return new Load(
        one.getClient(),
        one.getRequests(),
        one.getBytes(),
        one.getScannedKeys(),
        one.getRejections());
  }
}
