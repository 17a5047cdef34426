package dev.cairn.cli.ctl;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.pdapi.GcResponse;
import dev.cairn.tools.io.PdHttpClient;
import java.util.List;

/// Refuses the settings that a server would store, but that its state leaves without effect.
final class SettingEffects {
  private SettingEffects() {}

  /// Returns a warning for each scope to which a new `gc-life-time` does not apply. Throws
  /// [CairnException] if it applies to none.
  static List<String> checkGcLifeTime(GcResponse gc) {
    var ofClients =
        gc.scopes().stream()
            .filter(scope -> !scope.owner().equals("pd"))
            .map(scope ->
                scope.keyspace().isEmpty() ? "the cluster" : "the keyspace " + scope.keyspace())
            .toList();
    if (ofClients.size() == gc.scopes().size()) {
      throw refusal(
          "gc-life-time",
          "the GC owner of %s is a client. Change that client's setting, such as TiDB's tidb_gc_life_time, or hand GC back with 'cairn ctl gc owner pd --life-time DURATION'"
              .formatted(String.join(" and ", ofClients)));
    }
    return ofClients.stream()
        .map(scope ->
            "warning: gc-life-time does not apply to " + scope + ", whose GC owner is a client")
        .toList();
  }

  /// Throws [CairnException] if the key depends on a setting that is off and cannot be changed
  /// online.
  static void checkStoreKey(StoreStatusClient store, String key) {
    switch (key) {
      case "tracing.sample-ratio" -> require(store, key, "tracing.otlp-endpoint");
      case "storage.ttl-check-poll-interval" -> require(store, key, "storage.enable-ttl");
      default -> {}
    }
  }

  private static void require(StoreStatusClient store, String key, String needed) {
    var value = PdHttpClient.parse(store.get("/config")).at("/" + needed.replace('.', '/'));
    if (value.asText().isEmpty() || value.asText().equals("false")) {
      throw refusal(key, store.describe() + " runs without " + needed);
    }
  }

  private static CairnException refusal(String key, String cause) {
    return new CairnException(ErrorCode.REQUEST_FAILED, key + " would have no effect: " + cause);
  }
}
