package dev.cairn.pd.http;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.base.bytes.Key;
import dev.cairn.pd.driver.AdminWish;
import dev.cairn.pd.driver.Driver;
import dev.cairn.pd.driver.WishOutcome;
import dev.cairn.pd.operator.SplitPolicy;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// Parses and executes the body of `POST /operators`, in the format of upstream's tools:
///
/// ```
/// {"name": "split-region", "region_id": 2, "policy": "approximate"}
/// {"name": "split-region", "region_id": 2, "policy": "usekey", "keys": ["6d"]}    in hex
/// {"name": "scatter-region", "region_id": 2, "group": "g"}
/// {"name": "transfer-leader", "region_id": 2, "to_store_id": 3}
/// {"name": "transfer-peer", "region_id": 2, "from_store_id": 1, "to_store_id": 3}
/// {"name": "add-peer", "region_id": 2, "store_id": 3}    also add-learner, remove-peer
/// {"name": "merge-region", "source_region_id": 2, "target_region_id": 4}
/// ```
final class OperatorForm {
  private static final List<String> NAMES =
      List.of(
          "split-region",
          "scatter-region",
          "transfer-leader",
          "transfer-peer",
          "add-peer",
          "add-learner",
          "remove-peer",
          "merge-region");

  private OperatorForm() {}

  /// Creates the operator. Throws [IllegalArgumentException] if the body is invalid.
  static WishOutcome carryOut(JsonNode form, Driver driver) {
    var name = form.path("name").asText();
    return switch (name) {
      case "split-region" -> driver.split(id(form, "region_id"), policy(form), keys(form));
      case "scatter-region" -> driver.scatter(id(form, "region_id"), form.path("group").asText());
      case "transfer-leader" ->
          begin(form, driver, new AdminWish.TransferLeader(id(form, "to_store_id")));
      case "transfer-peer" ->
          begin(
              form,
              driver,
              new AdminWish.MovePeer(id(form, "from_store_id"), id(form, "to_store_id")));
      case "add-peer" -> begin(form, driver, new AdminWish.AddPeer(id(form, "store_id"), true));
      case "add-learner" -> begin(form, driver, new AdminWish.AddPeer(id(form, "store_id"), false));
      case "remove-peer" -> begin(form, driver, new AdminWish.RemovePeer(id(form, "store_id")));
      case "merge-region" -> {
        long source = id(form, "source_region_id");
        var merge = new AdminWish.Merge(id(form, "target_region_id"));
        yield driver.scheduling(scheduling -> scheduling.begin(source, merge));
      }
      default ->
          throw new IllegalArgumentException(
              "unknown operator '%s'; must be one of %s".formatted(name, String.join(", ", NAMES)));
    };
  }

  private static WishOutcome begin(JsonNode form, Driver driver, AdminWish wish) {
    long region = id(form, "region_id");
    return driver.scheduling(scheduling -> scheduling.begin(region, wish));
  }

  private static long id(JsonNode form, String name) {
    var id = form.path(name);
    if (!id.canConvertToLong()) {
      throw new IllegalArgumentException(name + " must be a number");
    }
    return id.asLong();
  }

  private static SplitPolicy policy(JsonNode form) {
    var text = form.path("policy").asText("scan");
    return switch (text) {
      case "scan" -> SplitPolicy.SCAN;
      case "approximate" -> SplitPolicy.APPROXIMATE;
      case "usekey" -> SplitPolicy.USE_KEYS;
      default ->
          throw new IllegalArgumentException(
              "unknown policy '" + text + "'; must be one of scan, approximate, usekey");
    };
  }

  private static List<Key> keys(JsonNode form) {
    var keys = new ArrayList<Key>();
    form.path("keys").forEach(key -> keys.add(Key.of(HexFormat.of().parseHex(key.asText()))));
    return keys;
  }
}
