package dev.cairn.pd.api.http;

import static java.util.Map.entry;

import java.util.Map;
import java.util.Optional;

/// The paths that pd-ctl requests and Cairn does not serve, each with the reason or an alternative.
/// They get a 404 like any unknown path, by which clients detect a missing feature without retries.
final class UnsupportedPaths {
  private static final String V1 = HttpApi.API;
  private static final String V2 = "/pd/api/v2";

  private static final String NO_QUERY_COUNTS =
      "stores do not report queries or CPU use per Region; rank by bytes with `region topread` or"
          + " `region topwrite`";

  private static final String NO_SIZE_LIMITS =
      "PD does not classify Regions by size; use `region topsize`, `region check hist-size` or"
          + " `region check empty-region`";

  /// A path covers those below it.
  private static final Map<String, String> REASONS =
      Map.ofEntries(
          entry(V1 + "/regions/readquery", NO_QUERY_COUNTS),
          entry(V1 + "/regions/writequery", NO_QUERY_COUNTS),
          entry(V1 + "/regions/cpu", NO_QUERY_COUNTS),
          entry(V1 + "/regions/check/oversized-region", NO_SIZE_LIMITS),
          entry(V1 + "/regions/check/undersized-region", NO_SIZE_LIMITS),
          entry(
              V1 + "/hotspot/buckets",
              "PD keeps no statistics of buckets; use `hot read` or `hot write`"),
          entry(
              V1 + "/stores/limit/scene",
              "store limits do not follow the load; set them with `store limit`"),
          entry(
              V1 + "/scheduler-config/shuffle-region-scheduler/roles",
              "this scheduler has no choice of roles"),
          entry(
              V1 + "/admin/unsafe/remove-failed-stores/abort",
              "a recovery that has started cannot be stopped; `cairn ctl unsafe-recovery` shows the plan before it starts one"),
          entry(V1 + "/plugin", "PD loads no scheduler plugins"),
          entry(V2 + "/affinity-groups", "there are no affinity groups; use placement rules"),
          entry(
              V2 + "/maintenance",
              "PD keeps no maintenance tasks, so it cannot make restarts wait for each other; `cairn cluster` and Cairn's operator restart one server at a time"),
          entry(V2 + "/ms", "PD has no microservices; its leader serves timestamps and schedules"),
          entry(V2 + "/tso", "there are no keyspace groups; PD's leader serves all timestamps"),
          entry(V2 + "/meta-service-groups", "PD stores the metadata of all keyspaces itself"),
          entry(
              "/resource-manager/api",
              "PD serves resource groups over gRPC only, and has no settings for the clients' controller; use TiDB's RESOURCE GROUP statements or `cairn ctl quota`"));

  private UnsupportedPaths() {}

  /// Why the path is not served, or empty if it is unknown.
  static Optional<String> reason(String path) {
    return REASONS.entrySet().stream()
        .filter(known -> (path + "/").startsWith(known.getKey() + "/"))
        .map(Map.Entry::getValue)
        .findFirst();
  }
}
