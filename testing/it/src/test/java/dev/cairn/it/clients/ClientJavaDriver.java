package dev.cairn.it.clients;

import static java.util.stream.Collectors.toMap;

import com.google.common.collect.Lists;
import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.load.OfficialTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.tikv.kvproto.Kvrpcpb.KvPair;
import org.tikv.raw.RawKVClient;
import org.tikv.shade.com.google.protobuf.ByteString;
import org.tikv.txn.KVClient;

/// Drives `tikv-client-java`.
final class ClientJavaDriver extends ThreadDriver {
  private static final long LOCK_TTL_MILLIS = 3_000;

  private final OfficialClient client;
  private final OfficialClient rawClient;
  private final KVClient reader;

  ClientJavaDriver(String pd, boolean isApiV2) {
    client =
        isApiV2
            ? OfficialClient.connectTransactionalV2(pd)
            : OfficialClient.connectTransactional(pd);
    rawClient = isApiV2 ? OfficialClient.connectV2(pd) : OfficialClient.connectWithShortTimeout(pd);
    reader = client.session().createKVClient();
  }

  @Override
  List<String> execute(Call call) {
    // The client sorts lists in place.
    var keys = new ArrayList<>(Lists.transform(call.keys(), ByteString::copyFromUtf8));
    if (call.name().startsWith("RAW_")) {
      return keysOf(callRaw(rawClient.raw(), call.name(), keys, bytes(call.value())));
    }
    long ts = client.timestamp();
    return switch (call.name()) {
      case "GET" ->
          keys.reversed().stream().map(key -> text(reader.get(key, ts))).toList().reversed();
      case "BATCH_GET" -> {
        var found = reader.batchGet(OfficialTransaction.backOffer(), keys, ts);
        yield call.keys().stream().map(key -> valueOf(bytes(key), found)).toList();
      }
      case "SCAN" ->
          call.keys().stream()
              .map(key -> valueOf(bytes(key), reader.scan(bytes(key), bytes(Call.after(key)), ts)))
              .toList();
      case "SCAN_RANGE" -> keysOf(reader.scan(keys.get(0), keys.get(1), ts));
      default -> {
        var pairs = call.keys().stream().collect(toMap(key -> key, _ -> call.value()));
        var txn = new OfficialTransaction(client, ts, pairs, LOCK_TTL_MILLIS).prewrite();
        // An application knows the outcome here. Readers commit the other keys.
        var _ = txn.commitPrimary();
        yield List.of();
      }
    };
  }

  private static List<KvPair> callRaw(
      RawKVClient raw, String name, List<ByteString> keys, ByteString value) {
    switch (name) {
      case "RAW_SCAN" -> {
        return raw.scan(keys.get(0), keys.get(1));
      }
      case "RAW_BATCH_GET" -> {
        return raw.batchGet(keys);
      }
      case "RAW_GET" -> raw.get(keys.getFirst());
      case "RAW_TTL" -> raw.getKeyTTL(keys.getFirst());
      case "RAW_PUT" -> raw.put(keys.getFirst(), value);
      case "RAW_BATCH_PUT" -> raw.batchPut(keys.stream().collect(toMap(key -> key, _ -> value)));
      case "RAW_DELETE" -> raw.delete(keys.getFirst());
      case "RAW_BATCH_DELETE" -> raw.batchDelete(keys);
      case "RAW_DELETE_RANGE" -> raw.deleteRange(keys.get(0), keys.get(1));
      default -> throw new IllegalArgumentException("no call " + name);
    }
    return List.of();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static String text(ByteString value) {
    return value.isEmpty() ? Call.MISSING : value.toStringUtf8();
  }

  private static String valueOf(ByteString key, List<KvPair> pairs) {
    Optional<KvPair> found = pairs.stream().filter(pair -> pair.getKey().equals(key)).findAny();
    return text(found.map(KvPair::getValue).orElse(ByteString.EMPTY));
  }

  private static List<String> keysOf(List<KvPair> pairs) {
    return pairs.stream().map(pair -> pair.getKey().toStringUtf8()).toList();
  }

  @Override
  void closeClient() {
    reader.close();
    rawClient.close();
    client.close();
  }
}
