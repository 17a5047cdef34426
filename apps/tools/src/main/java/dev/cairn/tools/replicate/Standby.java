package dev.cairn.tools.replicate;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KvReader;
import dev.cairn.client.Range;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.txn.StreamedTransaction;
import dev.cairn.rpc.placement.FeedTotals;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The transactional keys of one keyspace of the standby. Every transaction also writes its
/// [ReplicationState], so two replicators, or one and a cut-over, conflict even without a fence.
record Standby(CairnClient client) {
  static final Key STATE_KEY =
      Key.of("\377\377cairn/replication".getBytes(StandardCharsets.ISO_8859_1));

  /// Computes the next state from the stored one and a new timestamp of the standby. Null means
  /// that nothing is to be written.
  interface Update extends BiFunction<ReplicationState, Long, @Nullable ReplicationState> {}

  /// The cluster id and, in API V2, the keyspace's prefix.
  static String identity(CairnClient client) {
    return client.txn().context().codec().source();
  }

  /// The id of the service safe point that holds the primary's GC for this standby.
  String gcHoldId() {
    return FeedTotals.REPLICATION_PREFIX + identity(client);
  }

  /// Empty before the start and after the cut-over.
  Optional<ReplicationState> find() {
    return read(client.txn().snapshot());
  }

  /// Throws [RejectedException] if this is no standby.
  ReplicationState state() {
    return find().orElseThrow(Standby::noStandby);
  }

  /// Throws [RejectedException] if this is no standby.
  StandbyStatus status() {
    return findStatus().orElseThrow(Standby::noStandby);
  }

  Optional<StandbyStatus> findStatus() {
    var snapshot = client.txn().snapshot();
    return read(snapshot).map(state -> new StandbyStatus(state, snapshot.timestamp()));
  }

  /// Returns the existing state, or else stores `first`.
  ReplicationState begin(ReplicationState first) {
    return client.transact(txn ->
        read(txn)
            .orElseGet(() -> {
              if (!isEmpty(txn)) {
                throw notEmpty("transactional", "");
              }
              txn.put(STATE_KEY.bytes(), first.encode());
              return first;
            }));
  }

  /// Makes a cluster whose keys equal the new primary's a standby. A user's value of the state's
  /// key moves into the state.
  void resumeAt(ReplicationState first) {
    client
        .txn()
        .execute(txn -> {
          var stored = read(txn);
          var value = stored.isPresent() ? stored.get().userValue() : userValue(txn);
          txn.put(STATE_KEY.bytes(), first.at(first.checkpoint(), null, value).encode());
        });
  }

  static boolean isEmpty(KvReader reader) {
    return !reader.scan(Range.all()).limit(1).iterator().hasNext();
  }

  /// @param label see [Site#label]
  static RejectedException notEmpty(String kind, String label) {
    return new RejectedException(
        "the cluster of --to has %s keys and is no standby, or was cut over; a new standby must be empty. Save its data before you delete it, since the primary may lack it%s"
            .formatted(kind, label),
        null);
  }

  /// Changes only the state. Returns the new one; empty if nothing was written.
  Optional<ReplicationState> update(Update update) {
    return writeAtOnce(update, Map.of());
  }

  /// Writes the new state together with changes, where empty is a deletion. Returns that state;
  /// empty if nothing was written.
  Optional<ReplicationState> write(Update update, Map<Key, Optional<byte[]>> changes) {
    try {
      return writeAtOnce(update, changes);
    } catch (RejectedException _) {
      // The batch may exceed a limit although none of its keys does. This way has the smallest
      // requests and locks, and names a key that is really too large.
      return writeInParts(update, List.of(changes).iterator());
    }
  }

  private Optional<ReplicationState> writeAtOnce(
      Update update, Map<Key, Optional<byte[]>> changes) {
    return client.transact(txn -> {
      var next = read(txn).map(stored -> update.apply(stored, txn.startTimestamp()));
      if (next.isPresent()) {
        changes.forEach((key, value) ->
            value.ifPresentOrElse(
                bytes -> txn.put(key.bytes(), bytes), () -> txn.delete(key.bytes())));
        txn.put(STATE_KEY.bytes(), next.get().encode());
      }
      return next;
    });
  }

  /// Like [#write], as one transaction of any size. No key may be in two parts.
  Optional<ReplicationState> writeInParts(
      Update update, Iterator<Map<Key, Optional<byte[]>>> parts) {
    var snapshot = client.txn().snapshot();
    var next = read(snapshot).map(stored -> update.apply(stored, snapshot.timestamp()));
    if (next.isEmpty()) {
      return next;
    }
    var context = client.txn().context();
    try (var txn =
        new StreamedTransaction(
            context.cluster(),
            context.router(),
            context.codec(),
            context.timeout(),
            snapshot.timestamp(),
            Map.entry(toWire(STATE_KEY), ByteString.copyFrom(next.get().encode())))) {
      parts.forEachRemaining(part -> prewrite(txn, part));
      txn.commit();
    }
    return next;
  }

  private void prewrite(StreamedTransaction txn, Map<Key, Optional<byte[]>> part) {
    var changes = new HashMap<ByteString, Optional<ByteString>>();
    part.forEach((key, value) -> changes.put(toWire(key), value.map(ByteString::copyFrom)));
    try {
      txn.write(changes);
    } catch (RejectedException e) {
      throw new RejectedException(
          "the standby "
              + e.getMessage()
              + ". Its storage.max-key-size and raftstore.raft-entry-max-size must allow what the primary accepts; run the command again to resume",
          e);
    }
  }

  private ByteString toWire(Key key) {
    return client.txn().context().codec().toWire(ByteString.copyFrom(key.bytes()));
  }

  /// Removes the state, so that no replicator writes any more. Returns it; empty if there was none.
  ///
  /// @param check throws if that state must not be cut over
  Optional<ReplicationState> cutOver(Consumer<ReplicationState> check) {
    return client
        .txn()
        .transactPessimistic(txn -> {
          var found = read(txn);
          found.ifPresent(state -> {
            check.accept(state);
            if (state.userValue() == null) {
              txn.delete(STATE_KEY.bytes());
            } else {
              txn.put(STATE_KEY.bytes(), state.userValue().toByteArray());
            }
          });
          return found;
        });
  }

  /// Throws [RejectedException] unless the first copy is complete.
  static ReplicationState copiedState(KvReader reader) {
    var state = read(reader).orElseThrow(Standby::noStandby);
    state.requireCopied();
    return state;
  }

  /// Null if the state's key has a state, or no value.
  static @Nullable ByteString userValue(KvReader reader) {
    return ReplicationState.userValueOf(reader.get(STATE_KEY.bytes()));
  }

  private static Optional<ReplicationState> read(KvReader reader) {
    return reader
        .get(STATE_KEY.bytes())
        .filter(value -> ReplicationState.isState(ByteString.copyFrom(value)))
        .map(ReplicationState::decode);
  }

  static RejectedException noStandby() {
    return new RejectedException(
        "the cluster of --to is no standby: replication has not started, or it was cut over", null);
  }
}
