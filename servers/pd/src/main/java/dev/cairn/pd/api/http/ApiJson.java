package dev.cairn.pd.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.base.env.Clock;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.net.json.Json;
import dev.cairn.pd.cluster.MetapbCodec;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.RegionsInfo;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.health.StoreHealthStatus;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.tolerance.FaultToleranceMonitor;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/// Renders members, stores and Regions in upstream PD's JSON format: its field names, hex keys,
/// human-readable sizes and omitted empty fields. Thread-safe.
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

  ObjectNode members() {
    var out = NODES.objectNode();
    out.putObject("header").put("cluster_id", membership.clusterId());
    var list = out.putArray("members");
    membership.voters().forEach(member -> list.add(member(member)));
    var learners = membership.learners();
    if (!learners.isEmpty()) {
      var joining = out.putArray("learners");
      learners.forEach(member -> joining.add(member(member)));
    }
    out.set("leader", leader());
    out.set("etcd_leader", leader());
    return out;
  }

  /// This member, as only the leader serves these routes.
  ObjectNode leader() {
    return member(membership.self());
  }

  ArrayNode health(Predicate<Member> alive) {
    var out = NODES.arrayNode();
    for (var member : membership.voters()) {
      var node = out.addObject();
      node.put("name", member.name()).put("member_id", member.id());
      strings(node.putArray("client_urls"), member.clientUrls());
      node.put("health", alive.test(member));
    }
    return out;
  }

  JsonNode faultTolerance() {
    return Json.MAPPER.valueToTree(tolerance.get());
  }

  long clusterId() {
    return membership.clusterId();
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

  ObjectNode stores(List<StoreInfo> stores) {
    var out = NODES.objectNode().put("count", stores.size());
    var list = out.putArray("stores");
    stores.forEach(store -> list.add(store(store)));
    return out;
  }

  ObjectNode store(StoreInfo store) {
    var out = NODES.objectNode();
    out.set("store", storeMeta(store));
    out.set("status", storeStatus(store));
    return out;
  }

  ObjectNode regions(List<RegionInfo> regions) {
    var out = NODES.objectNode().put("count", regions.size());
    var list = out.putArray("regions");
    regions.forEach(region -> list.add(region(region)));
    return out;
  }

  ObjectNode region(RegionInfo reported) {
    var info = driver.withCurrentLiveness(reported);
    var region = info.region();
    var out = NODES.objectNode();
    out.put("id", region.id());
    out.put("start_key", HEX.formatHex(region.range().start().bytes()));
    out.put("end_key", HEX.formatHex(region.range().end().bytes()));
    out.putObject("epoch")
        .put("conf_ver", region.epoch().confVer())
        .put("version", region.epoch().version());
    var peers = out.putArray("peers");
    region.peers().forEach(peer -> peers.add(peer(peer)));
    var leader = info.leader();
    out.set("leader", leader == null ? NODES.objectNode().put("role_name", "") : peer(leader));
    if (!info.downPeers().isEmpty()) {
      var list = out.putArray("down_peers");
      for (var down : info.downPeers()) {
        list.addObject().put("down_seconds", down.seconds()).set("peer", peer(down.peer()));
      }
    }
    if (!info.pendingPeers().isEmpty()) {
      var list = out.putArray("pending_peers");
      info.pendingPeers().forEach(peer -> list.add(peer(peer)));
    }
    var buckets = driver.buckets(info);
    if (buckets != null) {
      var keys = out.putArray("buckets");
      buckets.keys().forEach(key -> keys.add(HEX.formatHex(key.bytes())));
    }
    var traffic = info.traffic();
    return out.put("cpu_usage", 0)
        .put("written_bytes", traffic.bytesWritten())
        .put("read_bytes", traffic.bytesRead())
        .put("written_keys", traffic.keysWritten())
        .put("read_keys", traffic.keysRead())
        .put("approximate_size", UnitFormat.mebibytes(traffic.approximateSize()))
        .put("approximate_keys", traffic.approximateKeys())
        .put("approximate_kv_size", UnitFormat.mebibytes(traffic.approximateSize()));
  }

  private ObjectNode member(Member member) {
    var out = NODES.objectNode().put("name", member.name()).put("member_id", member.id());
    strings(out.putArray("peer_urls"), member.peerUrls());
    strings(out.putArray("client_urls"), member.clientUrls());
    if (member.leaderPriority() != 0) {
      out.put("leader_priority", member.leaderPriority());
    }
    membership.labels(member.id()).forEach(out.putObject("labels")::put);
    return out.put("deploy_path", "").put("binary_version", version).put("git_hash", "");
  }

  private static ObjectNode storeMeta(StoreInfo store) {
    var meta = store.meta();
    var out = NODES.objectNode().put("id", meta.id()).put("address", meta.address());
    int state = MetapbCodec.toProto(meta).getStateValue();
    if (state != 0) {
      out.put("state", state);
    }
    if (!meta.labels().isEmpty()) {
      var labels = out.putArray("labels");
      for (var label : meta.labels()) {
        labels.addObject().put("key", label.key()).put("value", label.value());
      }
    }
    out.put("version", meta.build().version());
    putUnlessEmpty(out, "peer_address", meta.endpoints().peer());
    putUnlessEmpty(out, "status_address", meta.endpoints().status());
    putUnlessEmpty(out, "git_hash", meta.build().gitHash());
    out.put("start_timestamp", meta.startTimestamp());
    putUnlessEmpty(out, "deploy_path", meta.build().deployPath());
    out.put("last_heartbeat", meta.lastHeartbeatMillis() * 1_000_000);
    if (meta.physicallyDestroyed()) {
      out.put("physically_destroyed", true);
    }
    return out.put("node_state", MetapbCodec.nodeState(meta.state()).getNumber())
        .put("state_name", store.condition().label());
  }

  private ObjectNode storeStatus(StoreInfo store) {
    var stats = store.stats();
    var tally = driver.storeTotals(store.id());
    long leaderMebibytes = UnitFormat.mebibytes(tally.leaderBytes());
    long regionMebibytes = UnitFormat.mebibytes(tally.peerBytes());
    var out =
        NODES
            .objectNode()
            .put("capacity", UnitFormat.bytes(stats.capacity()))
            .put("available", UnitFormat.bytes(stats.available()))
            .put("used_size", UnitFormat.bytes(stats.usedSize()))
            .put("leader_count", tally.leaders())
            .<ObjectNode>set("leader_weight", number(store.tuning().leaderWeight()))
            .put("leader_score", tally.leaders())
            .put("leader_size", leaderMebibytes)
            .put("region_count", tally.peers())
            .<ObjectNode>set("region_weight", number(store.tuning().regionWeight()))
            .put("region_score", regionMebibytes)
            .put("region_size", regionMebibytes);
    putUnlessZero(
        out, "learner_count", count(regions -> regions.learnerRegionIds(store.id()).size()));
    putUnlessZero(
        out, "pending_peer_count", count(regions -> regions.pendingPeerCount(store.id())));
    var health = driver.health(store.id());
    if (health != StoreHealthStatus.HEALTHY) {
      out.put("health", health.label());
      var reasons = out.putArray("health_reasons");
      driver.healthReasons(store.id()).forEach(reasons::add);
    }
    driver
        .inspect(scheduling -> scheduling.health().leaderDelay(store.id()))
        .ifPresent(reason -> out.put("leaders_delayed", reason));
    driver
        .inspect(scheduling -> scheduling.repairs().describe(store.id()))
        .ifPresent(progress -> out.put("repair", progress));
    var formatProblem = driver.formatProblem(store.id());
    if (formatProblem != null) {
      out.put("format_mismatch", formatProblem);
    }
    var obstacle = driver.removalObstacle(store.id());
    if (obstacle != null) {
      out.put("removal_blocked", obstacle);
    }
    putUnlessZero(out, "slow_score", stats.slowScore());
    putUnlessZero(out, "sending_snap_count", stats.snapshots().sending());
    putUnlessZero(out, "receiving_snap_count", stats.snapshots().receiving());
    if (stats.busy()) {
      out.put("is_busy", true);
    }
    long startSeconds = stats.startTime() > 0 ? stats.startTime() : store.meta().startTimestamp();
    if (startSeconds > 0) {
      out.put("start_ts", formatTime(startSeconds * 1000));
    }
    if (store.meta().lastHeartbeatMillis() > 0) {
      out.put("last_heartbeat_ts", formatTime(store.meta().lastHeartbeatMillis()));
    }
    if (startSeconds > 0 && store.condition() == StoreInfo.Condition.UP) {
      out.put("uptime", UnitFormat.duration(Math.max(0, clock.wallMillis() / 1000 - startSeconds)));
    }
    return out;
  }

  private int count(ToIntFunction<RegionsInfo> counter) {
    return driver.withCluster(cluster -> counter.applyAsInt(cluster.regions()));
  }

  private static void putUnlessZero(ObjectNode out, String name, long value) {
    if (value != 0) {
      out.put(name, value);
    }
  }

  /// Writes whole numbers without a decimal point, as upstream does.
  static JsonNode number(double value) {
    return value == Math.rint(value) && Math.abs(value) < 1e15
        ? NODES.numberNode((long) value)
        : NODES.numberNode(value);
  }

  static ObjectNode peer(Peer peer) {
    var out = NODES.objectNode().put("id", peer.id()).put("store_id", peer.store());
    switch (peer.role()) {
      case VOTER -> out.put("role_name", "Voter");
      case LEARNER -> out.put("role", 1).put("role_name", "Learner").put("is_learner", true);
      case INCOMING_VOTER -> out.put("role", 2).put("role_name", "IncomingVoter");
      case DEMOTING_VOTER -> out.put("role", 3).put("role_name", "DemotingVoter");
    }
    return out;
  }

  String now() {
    return formatTime(clock.wallMillis());
  }

  static String formatTime(long millis) {
    return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(
        Instant.ofEpochMilli(millis).atOffset(ZoneOffset.UTC));
  }

  private static void putUnlessEmpty(ObjectNode out, String name, String value) {
    if (!value.isEmpty()) {
      out.put(name, value);
    }
  }

  private static void strings(ArrayNode out, List<String> values) {
    values.forEach(out::add);
  }
}
