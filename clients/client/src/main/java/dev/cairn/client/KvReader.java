package dev.cairn.client;

import com.google.protobuf.ByteString;
import dev.cairn.client.internal.CallRunner;
import dev.cairn.client.internal.CallRunner.Lane;
import dev.cairn.client.internal.TxnContext;
import dev.cairn.client.routing.ScanCursor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// The reads that a [KvSnapshot] and a [KvTransaction] have in common.

public abstract sealed class KvReader permits KvSnapshot, KvTransaction {
  final TxnContext context;

  KvReader(TxnContext context) {
    this.context = context;
  }

  /// The values of the wire keys that exist.
  abstract Map<ByteString, ByteString> read(List<ByteString> keys);

  /// Starts an iteration over the cursor's range.
  abstract Scan.PageSource startScan(ScanCursor start);

  /// Throws [IllegalStateException] if it cannot be used any more.
  abstract void checkUsable();

  /// Returns the value of a key, or empty if it does not exist.
  public final Optional<byte[]> get(byte[] key) {
    return get(key(key)).map(ByteString::toByteArray);
  }

  /// Like [#get(byte[])], in UTF-8.
  public final Optional<String> get(String key) {
    return get(key(key)).map(value -> Bytes.text(value, "value"));
  }

  private Optional<ByteString> get(ByteString key) {
    return Optional.ofNullable(call("txn get", () -> read(List.of(key))).get(key));
  }

  /// Like [#get(byte[])], on a thread of the client.
  public final CompletableFuture<Optional<byte[]>> getAsync(byte[] key) {
    var copy = key(key);
    return submit(() -> get(copy).map(ByteString::toByteArray));
  }

  /// Like [#get(String)], on a thread of the client.
  public final CompletableFuture<Optional<String>> getAsync(String key) {
    var copy = key(key);
    return submit(() -> get(copy).map(value -> Bytes.text(value, "value")));
  }

  /// Returns the pairs of the keys that exist, in key order.
  public final List<KeyValue> batchGet(Collection<byte[]> keys) {
    return pairs(Bytes.ofKeys(keys));
  }

  /// Like [#batchGet(Collection)], in UTF-8.
  public final Map<String, String> batchGet(String... keys) {
    return Bytes.textMap(pairs(Bytes.ofKeys(keys)));
  }

  private List<KeyValue> pairs(List<ByteString> userKeys) {
    var codec = context.codec();
    var keys =
        userKeys.stream()
            .map(codec::toWire)
            .distinct()
            .sorted(ByteString.unsignedLexicographicalComparator())
            .toList();
    var found = call("txn batch get", () -> read(keys));
    var pairs = new ArrayList<KeyValue>();
    for (var key : keys) {
      var value = found.get(key);
      if (value != null) {
        pairs.add(new KeyValue(codec.toUser(key), value));
      }
    }
    return Collections.unmodifiableList(pairs);
  }

  /// Returns a lazy scan of a range. An iteration sees the transaction's writes from before its
  /// start, and no later ones.
  public final Scan scan(Range range) {
    checkUsable();
    return new Scan(this::startScan, context.codec(), calls(), range);
  }

  final <T> T call(String operation, Supplier<T> call) {
    checkUsable();
    return context.call(operation, call);
  }

  private CallRunner calls() {
    return this instanceof KvTransaction ? context.calls().forOpenTransaction() : context.calls();
  }

  private <T> CompletableFuture<T> submit(Supplier<T> call) {
    checkUsable();
    // A transaction is not thread-safe, so its future must not end while the call runs.
    var deadline =
        this instanceof KvTransaction ? null : context.router().deadlineIn(context.timeout());
    return calls().submit(Lane.READ, deadline, call);
  }

  final ByteString key(byte[] key) {
    return context.codec().toWire(Bytes.of(key, "key"));
  }

  final ByteString key(String key) {
    return context.codec().toWire(Bytes.of(key, "key"));
  }
}
