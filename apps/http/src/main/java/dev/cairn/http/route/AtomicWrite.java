package dev.cairn.http.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;
import dev.cairn.base.bytes.Printable;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.routing.BatchGetParts;
import dev.cairn.http.wire.ApiError;
import dev.cairn.http.wire.Fields;
import dev.cairn.http.wire.Json;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Writes that take effect together if all conditions hold, as one serializable transaction. Single
/// use.
final class AtomicWrite {

  private final Call call;

  /// An empty value is a key that must not exist, or a deletion.
  private final SortedMap<byte[], Optional<byte[]>> conditions =
      new TreeMap<>(Arrays::compareUnsigned);

  private final SortedMap<byte[], Optional<byte[]>> writes = new TreeMap<>(Arrays::compareUnsigned);
  private @Nullable Guard guard;

  private record Guard(String name, long token) {}

  private AtomicWrite(Call call) {
    this.call = call;
  }

  /// A put, or with null a deletion, of the request's key.
  static AtomicWrite ofKey(Call call, byte @Nullable [] value) {
    var write = new AtomicWrite(call);
    write.writes.put(call.body().bytes("key"), Optional.ofNullable(value));
    return write;
  }

  static AtomicWrite of(Call call) {
    var write = new AtomicWrite(call);
    var body = call.body();
    if (body.has("conditions")) {
      body.objects("conditions", "key", "equals")
          .forEach(item -> add(write.conditions, item, item.bytesOrNull("equals")));
    }
    for (var item : body.objects("writes", "key", "value", "delete")) {
      if (item.flag("delete") && item.has("value")) {
        throw item.invalid("delete", "cannot be combined with a value");
      }
      add(write.writes, item, item.flag("delete") ? null : item.bytes("value"));
    }
    if (body.has("lock")) {
      var lock = body.object("lock", "name", "token");
      write.guard = new Guard(lock.text("name"), LockRoutes.token(lock));
    }
    return write;
  }

  private static void add(
      SortedMap<byte[], Optional<byte[]>> pairs, Fields item, byte @Nullable [] value) {
    if (pairs.put(item.bytes("key"), Optional.ofNullable(value)) != null) {
      throw item.invalid("key", "occurs twice");
    }
  }

  ObjectNode run() {
    var receipt = call.requestId().map(id -> new Receipt(id, fingerprint()));
    var response = Json.object();
    var outcome =
        call.client()
            .txn()
            .transactSerializable(txn -> {
              var earlier = receipt.flatMap(stored -> stored.find(txn));
              response.put("repeated", earlier.isPresent());
              if (earlier.isPresent()) {
                return earlier.get();
              }
              var result = apply(txn);
              // A failure is recorded too, or a delayed copy of the request could succeed after it.
              receipt.ifPresent(stored -> stored.save(txn, result));
              response.put(TxnRoutes.TIMESTAMP, Long.toString(txn.commit()));
              return result;
            });
    receipt.ifPresent(stored -> stored.deleteSomeExpired(call.client().txn()));
    outcome.throwIfFailed();
    return response;
  }

  private Receipt.Result apply(KvTransaction txn) {
    if (guard != null && !LockRoutes.locks(call).manual(guard.name).guard(txn, guard.token)) {
      return new Receipt.Result(ApiError.LOCK_LOST, LockRoutes.LOST);
    }
    for (var part : BatchGetParts.of(conditions.keySet(), txn::batchGet)) {
      var found = new TreeMap<byte[], byte[]>(Arrays::compareUnsigned);
      part.found().forEach(pair -> found.put(pair.key(), pair.value()));
      for (byte[] key : part.keys()) {
        if (!Arrays.equals(
            found.get(key), conditions.getOrDefault(key, Optional.empty()).orElse(null))) {
          return new Receipt.Result(
              ApiError.CONDITION_FAILED,
              "the condition on key " + Printable.of(key) + " does not hold");
        }
      }
    }
    writes.forEach(
        (key, value) -> value.ifPresentOrElse(bytes -> txn.put(key, bytes), () -> txn.delete(key)));
    return Receipt.Result.SUCCESS;
  }

  /// Does not depend on the order or the encoding of the request's fields.
  private String fingerprint() {
    var hasher = Hashing.sha256().newHasher();
    for (var pairs : List.of(conditions, writes)) {
      hasher.putInt(pairs.size());
      pairs.forEach((key, value) -> {
        hasher.putInt(key.length).putBytes(key).putInt(value.map(bytes -> bytes.length).orElse(-1));
        value.ifPresent(hasher::putBytes);
      });
    }
    if (guard != null) {
      hasher.putLong(guard.token).putString(guard.name, UTF_8);
    }
    return hasher.hash().toString();
  }
}
