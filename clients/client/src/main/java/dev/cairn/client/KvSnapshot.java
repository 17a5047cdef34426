package dev.cairn.client;

import com.google.protobuf.ByteString;
import dev.cairn.client.internal.TxnContext;
import dev.cairn.client.policy.ReadMode;
import dev.cairn.client.routing.ScanCursor;
import dev.cairn.client.txn.Snapshot;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// A read-only view of everything committed at or before one timestamp. It takes no locks and needs
/// no closing. Thread-safe.
///
/// Reads throw `RejectedException` once garbage collection has passed the timestamp.

public final class KvSnapshot extends KvReader {
  private final Snapshot snapshot;

  KvSnapshot(TxnContext context, Snapshot snapshot) {
    super(context);
    this.snapshot = snapshot;
  }

  /// The timestamp that it reads at.
  public long timestamp() {
    return snapshot.timestamp();
  }

  /// The same snapshot, read from other replicas.
  public KvSnapshot withReadMode(ReadMode mode) {
    return new KvSnapshot(
        context, snapshot.withReadMode(Objects.requireNonNull(mode, "mode is null")));
  }

  @Override
  Map<ByteString, ByteString> read(List<ByteString> keys) {
    return snapshot.getAll(keys);
  }

  @Override
  Scan.PageSource startScan(ScanCursor start) {
    return (cursor, limit) ->
        call("txn scan", () -> snapshot.scanPage(cursor, limit)).consume(cursor);
  }

  @Override
  void checkUsable() {
    context.calls().checkOpen();
  }
}
