package dev.cairn.spring;

import dev.cairn.base.error.CairnException;
import dev.cairn.client.CairnClient;
import java.util.Map;

/// Whether a read succeeds, which needs PD and the leader of one Region.
///
/// @param status `UP` or `DOWN`
record ClusterHealth(String status, Map<String, String> details) {
  static ClusterHealth of(CairnClient client) {
    try {
      var unusedTimestamp = client.txn().timestamp();
      // Raw reads work with every API version, and wait for no lock.
      var unusedValue = client.raw().get(new byte[] {0});
      return new ClusterHealth("UP", Map.of("circuitBreakers", client.breakerStates().toString()));
    } catch (CairnException e) {
      return new ClusterHealth("DOWN", Map.of("error", String.valueOf(e.getMessage())));
    }
  }
}
