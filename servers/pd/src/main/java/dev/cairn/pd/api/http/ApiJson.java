package dev.cairn.pd.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Lists;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Clock;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.net.json.Json;
import dev.cairn.net.pdapi.MembersResponse;
import dev.cairn.net.pdapi.RegionResponse;
import dev.cairn.net.pdapi.StoreResponse;
import dev.cairn.pd.cluster.MetapbCodec;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.RegionsInfo;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.health.StoreHealthStatus;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.tolerance.FaultToleranceMonitor;
import java.math.BigInteger;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/// Describes members, stores and Regions as upstream PD does, with hex keys and human-readable
/// sizes. Thread-safe.
public final class ApiJson {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  private final Membership membership;
  private final PlacementDriver driver;
  private final Clock clock;
  private final String version;
  private final FaultToleranceMonitor tolerance;
  private final long startedMillis;

  public ApiJson(
      Membership membership,
      PlacementDriver driver,
      Clock clock,
      String version,
      FaultToleranceMonitor tolerance) {
    this.tolerance = tolerance;
    this.membership = membership;
    this.driver = driver;
    this.clock = clock;
    this.version = version;
    this.startedMillis = clock.wallMillis();
  }

  MembersResponse members() {
    return new MembersResponse(
        new MembersResponse.Header(clusterId()),
        membership.voters().stream().map(this::member).toList(),
        membership.learners().stream().map(this::member).toList(),
        leader(),
        leader());
  }

  /// This member, as only the leader serves these routes.
  MembersResponse.Member leader() {
    return member(membership.self());
  }

  List<MembersResponse.Health> health(Predicate<Member> alive) {
    return membership.voters().stream()
        .map(member ->
            new MembersResponse.Health(
                member.name(),
                BigInteger.valueOf(member.id()),
                member.clientUrls(),
                alive.test(member)))
        .toList();
  }

  JsonNode faultTolerance() {
    return Json.MAPPER.valueToTree(tolerance.get());
  }

  BigInteger clusterId() {
    return BigInteger.valueOf(membership.clusterId());
  }

  String clusterVersion() {
    return version;
  }

  ObjectNode version() {
    return NODES.objectNode().put("version", version);
  }

  ObjectNode status() {
    return NODES
        .objectNode()
        .put("build_ts", "")
        .put("version", version)
        .put("git_hash", "")
        .put("start_timestamp", startedMillis / 1000);
  }

  StoreResponse.Listing stores(List<StoreInfo> stores) {
    return new StoreResponse.Listing(stores.size(), stores.stream().map(this::store).toList());
  }

  StoreResponse store(StoreInfo store) {
    return new StoreResponse(storeMeta(store), storeStatus(store));
  }

  /// Each Region is converted only when it is serialized, so that the response quota covers it.
  RegionResponse.Listing regions(List<RegionInfo> regions) {
    return new RegionResponse.Listing(regions.size(), Lists.transform(regions, this::region));
  }

  RegionResponse region(RegionInfo reported) {
    var info = driver.withCurrentLiveness(reported);
    var region = info.region();
    var leader = info.leader();
    var buckets = driver.buckets(info);
    var traffic = info.traffic();
    return new RegionResponse(
        region.id(),
        hex(region.range().start()),
        hex(region.range().end()),
        new RegionResponse.Epoch(region.epoch().confVer(), region.epoch().version()),
        peers(region.peers()),
        leader == null ? RegionResponse.Leader.NONE : RegionResponse.Leader.of(peer(leader)),
        info.downPeers().stream()
            .map(down -> new RegionResponse.DownPeer(down.seconds(), peer(down.peer())))
            .toList(),
        peers(info.pendingPeers()),
        buckets == null ? List.of() : buckets.keys().stream().map(ApiJson::hex).toList(),
        /* cpuUsage= */ 0,
        traffic.bytesWritten(),
        traffic.bytesRead(),
        traffic.keysWritten(),
        traffic.keysRead(),
        UnitFormat.mebibytes(traffic.approximateSize()),
        traffic.approximateKeys(),
        UnitFormat.mebibytes(traffic.approximateSize()));
  }

  private MembersResponse.Member member(Member member) {
    return new MembersResponse.Member(
        member.name(),
        BigInteger.valueOf(member.id()),
        member.peerUrls(),
        member.clientUrls(),
        member.leaderPriority(),
        membership.labels(member.id()),
        /* deployPath= */ "",
        version,
        /* gitHash= */ "");
  }

  private static StoreResponse.Meta storeMeta(StoreInfo store) {
    var meta = store.meta();
    return new StoreResponse.Meta(
        meta.id(),
        meta.address(),
        MetapbCodec.toProto(meta).getStateValue(),
        meta.labels().stream()
            .map(label -> new StoreResponse.Label(label.key(), label.value()))
            .toList(),
        meta.build().version(),
        meta.endpoints().peer(),
        meta.endpoints().status(),
        meta.build().gitHash(),
        meta.startTimestamp(),
        meta.build().deployPath(),
        meta.lastHeartbeatMillis() * 1_000_000,
        meta.physicallyDestroyed(),
        MetapbCodec.nodeState(meta.state()).getNumber(),
        store.condition().label());
  }

  private StoreResponse.Status storeStatus(StoreInfo store) {
    var stats = store.stats();
    var tally = driver.storeTotals(store.id());
    long regionMebibytes = UnitFormat.mebibytes(tally.peerBytes());
    var health = driver.health(store.id());
    boolean isHealthy = health == StoreHealthStatus.HEALTHY;
    long startSeconds = stats.startTime() > 0 ? stats.startTime() : store.meta().startTimestamp();
    long heartbeatMillis = store.meta().lastHeartbeatMillis();
    return new StoreResponse.Status(
        UnitFormat.bytes(stats.capacity()),
        UnitFormat.bytes(stats.available()),
        UnitFormat.bytes(stats.usedSize()),
        tally.leaders(),
        number(store.tuning().leaderWeight()),
        /* leaderScore= */ tally.leaders(),
        UnitFormat.mebibytes(tally.leaderBytes()),
        tally.peers(),
        number(store.tuning().regionWeight()),
        /* regionScore= */ regionMebibytes,
        regionMebibytes,
        count(regions -> regions.learnerRegionIds(store.id()).size()),
        count(regions -> regions.pendingPeerCount(store.id())),
        isHealthy ? "" : health.label(),
        isHealthy ? List.of() : driver.healthReasons(store.id()),
        driver.inspect(scheduling -> scheduling.health().leaderDelay(store.id())).orElse(""),
        driver.inspect(scheduling -> scheduling.repairs().describe(store.id())).orElse(""),
        Objects.requireNonNullElse(driver.formatProblem(store.id()), ""),
        Objects.requireNonNullElse(driver.removalObstacle(store.id()), ""),
        stats.slowScore(),
        stats.snapshots().sending(),
        stats.snapshots().receiving(),
        stats.busy(),
        startSeconds > 0 ? formatTime(startSeconds * 1000) : "",
        heartbeatMillis > 0 ? formatTime(heartbeatMillis) : "",
        startSeconds > 0 && store.condition() == StoreInfo.Condition.UP
            ? UnitFormat.duration(Math.max(0, clock.wallMillis() / 1000 - startSeconds))
            : "");
  }

  private int count(ToIntFunction<RegionsInfo> counter) {
    return driver.withCluster(cluster -> counter.applyAsInt(cluster.regions()));
  }

  /// Writes whole numbers without a decimal point, as upstream does.
  static Number number(double value) {
    return value == Math.rint(value) && Math.abs(value) < 1e15
        ? (Number) (long) value
        : (Number) value;
  }

  static List<RegionResponse.Peer> peers(List<Peer> peers) {
    return peers.stream().map(ApiJson::peer).toList();
  }

  private static RegionResponse.Peer peer(Peer peer) {
    return switch (peer.role()) {
      case VOTER -> new RegionResponse.Peer(peer.id(), peer.store(), 0, "Voter", false);
      case LEARNER -> new RegionResponse.Peer(peer.id(), peer.store(), 1, "Learner", true);
      case INCOMING_VOTER ->
          new RegionResponse.Peer(peer.id(), peer.store(), 2, "IncomingVoter", false);
      case DEMOTING_VOTER ->
          new RegionResponse.Peer(peer.id(), peer.store(), 3, "DemotingVoter", false);
    };
  }

  String now() {
    return formatTime(clock.wallMillis());
  }

  static String formatTime(long millis) {
    return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(
        Instant.ofEpochMilli(millis).atOffset(ZoneOffset.UTC));
  }

  static String hex(Key key) {
    return HEX.formatHex(key.bytes());
  }
}
