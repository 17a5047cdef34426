package dev.cairn.dashboard;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.net.placement.ClientBlocks;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.cluster.StoreMeta;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import kvproto.cairnpb.ClientLoad;
import kvproto.cairnpb.ClientReport;
import kvproto.cairnpb.HeldLock;

/// Who holds the locks and causes the load, from the stores' latest reports. An empty client of a
/// lock is unknown; that of a load stands for all that are not listed.
record ClientsView(LeaderState leader, StoreActivities activities) implements DashboardView {
  /// A lock that has been blocking others for this long degrades the cluster.
  private static final long BLOCKING_MILLIS_MIN = 15_000;

  private static final int ROWS_MAX = 50;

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
      KeyJson key,
      String region,
      int waiters,
      List<String> waitingClients,
      long blockingMillis) {}

  /// A lock request that failed because it would have closed a cycle.
  record Deadlock(
      long time,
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
        new RequestsView(activities).answer(request).contended(),
        deadlocks(reports, request),
        load(reports),
        ClientBlocks.names(leader.etcdKeys().apply(ClientBlocks.DIRECTORY)),
        unreported);
  }

  /// Describes the transactions that have been blocking others for long. It names no key.
  List<String> blockingTransactions() {
    var longest = new TreeMap<Long, HeldLock>();
    locks(activities.clientReports()).stream()
        .filter(lock -> lock.getBlockingMs() >= BLOCKING_MILLIS_MIN)
        .forEach(lock -> longest.putIfAbsent(lock.getStartTs(), lock));
    return longest.values().stream()
        .map(lock ->
            "Transaction %s%s has been blocking others for %s; see 'cairn ctl clients'"
                .formatted(
                    Long.toUnsignedString(lock.getStartTs()),
                    lock.getClient().isEmpty() ? "" : " of the client '" + lock.getClient() + "'",
                    Wording.duration(lock.getBlockingMs())))
        .toList();
  }

  /// A store that has not seen a transaction's requests gets its client from one that has.
  private static List<HeldLock> locks(Map<Long, ClientReport> reports) {
    var all = reports.values().stream().flatMap(report -> report.getLocksList().stream()).toList();
    var clients = new HashMap<Long, String>();
    all.stream()
        .filter(lock -> !lock.getClient().isEmpty())
        .forEach(lock -> clients.put(lock.getStartTs(), lock.getClient()));
    return all.stream()
        .map(
            lock -> lock.toBuilder().setClient(clients.getOrDefault(lock.getStartTs(), "")).build())
        .sorted(
            Comparator.comparingLong(HeldLock::getBlockingMs)
                .reversed()
                .thenComparingLong(HeldLock::getStartTs))
        .toList();
  }

  private Lock toJson(HeldLock lock, ViewRequest request) {
    return new Lock(
        Long.toUnsignedString(lock.getStartTs()),
        lock.getClient(),
        Math.max(0, leader.clock().wallMillis() - Timestamps.physicalMillis(lock.getStartTs())),
        request.reportedKey(lock.getKey()),
        Long.toUnsignedString(lock.getRegionId()),
        lock.getWaiters(),
        lock.getWaitingClientsList(),
        lock.getBlockingMs());
  }

  private static List<Deadlock> deadlocks(Map<Long, ClientReport> reports, ViewRequest request) {
    return reports.values().stream()
        .flatMap(report -> report.getDeadlocksList().stream())
        .map(one ->
            new Deadlock(
                one.getUnixMs(),
                request.reportedKey(one.getKey()),
                Long.toUnsignedString(one.getStartTs()),
                one.getClient(),
                Long.toUnsignedString(one.getHolderTs()),
                one.getHolderClient()))
        .sorted(Comparator.comparingLong(Deadlock::time).reversed())
        .limit(ROWS_MAX)
        .toList();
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
