package dev.cairn.it.clients;

import com.google.protobuf.ByteString;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KeyValue;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.Range;
import dev.cairn.client.Scan;
import dev.cairn.client.policy.CircuitBreakerPolicy;
import dev.cairn.client.txn.StreamedTransaction;
import dev.cairn.client.txn.TxnConfig;
import dev.cairn.it.cluster.CairnClients;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Drives Cairn's client, which finds the API version by itself.
final class CairnDriver extends ThreadDriver {
  private final CairnClient client;

  CairnDriver(String pd) {
    client = CairnClients.patient(pd).circuitBreaker(CircuitBreakerPolicy.DISABLED).connect();
  }

  @Override
  List<String> execute(Call call) {
    var keys = call.keys();
    var snapshot = client.txn().snapshot();
    return switch (call.name()) {
      case "GET" ->
          keys.reversed().stream()
              .map(key -> snapshot.get(key).orElse(Call.MISSING))
              .toList()
              .reversed();
      case "BATCH_GET" -> {
        var found = snapshot.batchGet(keys.toArray(String[]::new));
        yield keys.stream().map(key -> found.getOrDefault(key, Call.MISSING)).toList();
      }
      case "SCAN" -> keys.stream().map(key -> valueOf(snapshot.scan(Range.key(key)))).toList();
      case "SCAN_RANGE" -> keysOf(snapshot.scan(Range.of(keys.get(0), keys.get(1))));
      default -> {
        commit(CommitKind.valueOf(call.name()), keys, call.value());
        yield List.of();
      }
    };
  }

  private static String valueOf(Scan scan) {
    return scan.stream().map(KeyValue::valueString).findFirst().orElse(Call.MISSING);
  }

  private static List<String> keysOf(Scan scan) {
    return scan.stream().map(KeyValue::keyString).toList();
  }

  private void commit(CommitKind kind, List<String> keys, String value) {
    if (kind == CommitKind.PIPELINED) {
      stream(keys, ByteString.copyFromUtf8(value));
      return;
    }
    try (var txn = begin(kind)) {
      for (var key : keys) {
        if (kind.isPessimistic()) {
          var _ = txn.getForUpdate(key);
        }
        txn.put(key, value);
      }
      if (kind == CommitKind.SERIALIZABLE) {
        var _ = txn.get("unwritten");
      } else if (!kind.isOnePhase() && !kind.isAsync()) {
        // Only its size makes such a transaction use 2PC.
        for (int i = 0; i < TxnConfig.DEFAULT.asyncCommitKeysMax(); i++) {
          txn.put("padding/" + txn.startTimestamp() + "/" + i, "");
        }
      }
      var _ = txn.commit();
    }
  }

  private KvTransaction begin(CommitKind kind) {
    if (kind == CommitKind.SERIALIZABLE) {
      return client.txn().beginSerializable();
    }
    return kind.isPessimistic() ? client.txn().beginPessimistic() : client.txn().begin();
  }

  /// Commits as the replication to a standby does.
  private void stream(List<String> keys, ByteString value) {
    var context = client.txn().context();
    var wireKeys =
        keys.stream().map(ByteString::copyFromUtf8).map(context.codec()::toWire).toList();
    var txn =
        new StreamedTransaction(
            context.cluster(),
            context.router(),
            context.codec(),
            context.timeout(),
            client.txn().timestamp(),
            Map.entry(wireKeys.getFirst(), value));
    wireKeys.stream().skip(1).forEach(key -> txn.write(Map.of(key, Optional.of(value))));
    // Not closed, which would wait for the secondary keys before the commit is acknowledged.
    txn.commit();
  }

  @Override
  void closeClient() {
    client.close();
  }
}
