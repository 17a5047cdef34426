package dev.cairn.tools.replicate;

import dev.cairn.base.bytes.Key;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KvReader;
import dev.cairn.client.Range;
import dev.cairn.client.error.RejectedException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

/// The cluster that receives the changes. Every transaction also writes its [ReplicationState], so
/// two replicators, or one and a cut-over, conflict.
public record Standby(CairnClient client) {
  static final Key STATE_KEY =
      Key.of("\377\377cairn/replication".getBytes(StandardCharsets.ISO_8859_1));

  /// The cluster id and, in API V2, the keyspace's prefix.
  static String identity(CairnClient client) {
    var codec = client.txn().context().codec();
    return Long.toUnsignedString(codec.clusterId())
        + (codec.prefix().isEmpty()
            ? ""
            : "-" + HexFormat.of().formatHex(codec.prefix().toByteArray()));
  }

  /// Empty before the start and after the cut-over.
  Optional<ReplicationState> find() {
    return read(client.txn().snapshot());
  }

  /// Throws [RejectedException] if this is no standby.
  public ReplicationState state() {
    return find().orElseThrow(Standby::noStandby);
  }

  /// Returns the existing state, or else stores `first`.
  ReplicationState begin(ReplicationState first) {
    return client.transact(txn ->
        read(txn)
            .orElseGet(() -> {
              if (txn.scan(Range.all()).limit(1).iterator().hasNext()) {
                throw new RejectedException(
                    "the cluster of --to has transactional keys and is no standby, or was cut over; a new standby must be empty",
                    null);
              }
              txn.put(STATE_KEY.bytes(), first.encode());
              return first;
            }));
  }

  /// Writes the changes, where empty is a deletion. Returns false, without writing, unless the
  /// state is `expected`.
  boolean advance(
      ReplicationState expected, ReplicationState next, Map<Key, Optional<byte[]>> changes) {
    return client.transact(txn -> {
      if (!read(txn).equals(Optional.of(expected))) {
        return false;
      }
      changes.forEach((key, value) ->
          value.ifPresentOrElse(
              bytes -> txn.put(key.bytes(), bytes), () -> txn.delete(key.bytes())));
      // Last, since a primary that is itself a standby has this key too.
      txn.put(STATE_KEY.bytes(), next.encode());
      return true;
    });
  }

  void recordGap() {
    client
        .txn()
        .execute(txn ->
            read(txn)
                .ifPresent(state ->
                    txn.put(
                        STATE_KEY.bytes(),
                        new ReplicationState(
                                state.primary(), state.checkpoint(), state.nextKey(), true)
                            .encode())));
  }

  /// Makes this an ordinary cluster, to which no replicator writes any more. Returns its last
  /// state.
  public ReplicationState cutOver() {
    return client
        .txn()
        .transactPessimistic(txn -> {
          var state = consistentState(txn);
          txn.delete(STATE_KEY.bytes());
          return state;
        });
  }

  static ReplicationState consistentState(KvReader reader) {
    var state = read(reader).orElseThrow(Standby::noStandby);
    if (state.nextKey() != null) {
      throw new RejectedException(
          "the first copy is incomplete, so the standby has no consistent state", null);
    }
    return state;
  }

  private static Optional<ReplicationState> read(KvReader reader) {
    return reader.get(STATE_KEY.bytes()).map(ReplicationState::decode);
  }

  private static RejectedException noStandby() {
    return new RejectedException(
        "the cluster of --to is no standby: replication has not started, or it was cut over", null);
  }
}
