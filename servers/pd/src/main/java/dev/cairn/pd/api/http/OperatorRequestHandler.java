package dev.cairn.pd.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.base.bytes.Key;
import dev.cairn.pd.schedule.driver.AdminOperatorRequest;
import dev.cairn.pd.schedule.driver.OperatorRequestResult;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.operator.SplitPolicy;
import dev.cairn.pd.schedule.rule.PlacementRule;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Parses and executes the body of `POST /operators`, in the format of upstream's tools:
///
/// ```
/// {"name": "split-region", "region_id": 2, "policy": "approximate"}
/// {"name": "split-region", "region_id": 2, "policy": "usekey", "keys": ["6d"]}    in hex
/// {"name": "scatter-region", "region_id": 2, "group": "g"}
/// {"name": "transfer-leader", "region_id": 2, "to_store_id": 3}
/// {"name": "transfer-peer", "region_id": 2, "from_store_id": 1, "to_store_id": 3}
/// {"name": "transfer-region", "region_id": 2, "to_store_ids": [3, 4], "peer_roles": [...]}
/// {"name": "add-peer", "region_id": 2, "store_id": 3}    also add-learner, remove-peer
/// {"name": "merge-region", "source_region_id": 2, "target_region_id": 4}
/// ```
final class OperatorRequestHandler {
  private static final List<String> NAMES =
      List.of(
          "split-region",
          "scatter-region",
          "transfer-leader",
          "transfer-peer",
          "transfer-region",
          "add-peer",
          "add-learner",
          "remove-peer",
          "merge-region");

  private OperatorRequestHandler() {}

  /// Creates the operator. Throws [IllegalArgumentException] if the body is invalid.
  static OperatorRequestResult execute(JsonNode body, PlacementDriver driver) {
    var name = body.path("name").asText();
    return switch (name) {
      case "split-region" -> driver.split(id(body, "region_id"), policy(body), keys(body));
      case "scatter-region" -> driver.scatter(id(body, "region_id"), body.path("group").asText());
      case "transfer-leader" ->
          addOperator(
              body, driver, new AdminOperatorRequest.TransferLeader(id(body, "to_store_id")));
      case "transfer-peer" ->
          addOperator(
              body,
              driver,
              new AdminOperatorRequest.MovePeer(
                  id(body, "from_store_id"), id(body, "to_store_id")));
      case "transfer-region" ->
          addOperator(body, driver, new AdminOperatorRequest.MoveRegion(roles(body)));
      case "add-peer" ->
          addOperator(body, driver, new AdminOperatorRequest.AddPeer(id(body, "store_id"), true));
      case "add-learner" ->
          addOperator(body, driver, new AdminOperatorRequest.AddPeer(id(body, "store_id"), false));
      case "remove-peer" ->
          addOperator(body, driver, new AdminOperatorRequest.RemovePeer(id(body, "store_id")));
      case "merge-region" -> {
        long source = id(body, "source_region_id");
        var merge = new AdminOperatorRequest.Merge(id(body, "target_region_id"));
        yield driver.withCoordinator(scheduling -> scheduling.startOperator(source, merge));
      }
      default ->
          throw new IllegalArgumentException(
              "unknown operator '%s'; must be one of %s".formatted(name, String.join(", ", NAMES)));
    };
  }

  private static OperatorRequestResult addOperator(
      JsonNode body, PlacementDriver driver, AdminOperatorRequest request) {
    long region = id(body, "region_id");
    return driver.withCoordinator(scheduling -> scheduling.startOperator(region, request));
  }

  private static long id(JsonNode body, String name) {
    var id = body.path(name);
    if (!id.canConvertToLong()) {
      throw new IllegalArgumentException(name + " must be a number");
    }
    return id.asLong();
  }

  /// Without `peer_roles`, all peers are voters.
  private static SortedMap<Long, PlacementRule.Role> roles(JsonNode body) {
    var stores = body.path("to_store_ids");
    var names = body.path("peer_roles");
    if (!stores.isArray() || (!names.isEmpty() && names.size() != stores.size())) {
      throw new IllegalArgumentException(
          "to_store_ids must list the stores, and peer_roles, if given, one role for each");
    }
    var roles = new TreeMap<Long, PlacementRule.Role>();
    for (int i = 0; i < stores.size(); i++) {
      var store = stores.path(i);
      if (!store.canConvertToLong()
          || roles.put(store.asLong(), role(names.path(i).asText("voter"))) != null) {
        throw new IllegalArgumentException("to_store_ids must be distinct numbers, not " + stores);
      }
    }
    return roles;
  }

  private static PlacementRule.Role role(String name) {
    for (var role : PlacementRule.Role.values()) {
      if (role.name().equalsIgnoreCase(name)) {
        return role;
      }
    }
    throw new IllegalArgumentException(
        "unknown role '" + name + "'; must be one of leader, voter, follower, learner");
  }

  private static SplitPolicy policy(JsonNode body) {
    var text = body.path("policy").asText("scan");
    return switch (text) {
      case "scan" -> SplitPolicy.SCAN;
      case "approximate" -> SplitPolicy.APPROXIMATE;
      case "usekey" -> SplitPolicy.USE_KEYS;
      default ->
          throw new IllegalArgumentException(
              "unknown policy '" + text + "'; must be one of scan, approximate, usekey");
    };
  }

  private static List<Key> keys(JsonNode body) {
    var keys = new ArrayList<Key>();
    body.path("keys").forEach(key -> keys.add(Key.of(HexFormat.of().parseHex(key.asText()))));
    return keys;
  }
}
