package dev.cairn.server.feature.backup;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.CairnException;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.rpc.channel.WireBytes;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.RegionRequests;
import dev.cairn.server.raw.RawRules;
import dev.cairn.store.tracking.WriteTrackers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import kvproto.cairnpb.UndoWriteRequest;
import kvproto.cairnpb.UndoWriteRequest.Change;
import kvproto.cairnpb.UndoWriteResponse;
import kvproto.cairnpb.UndoWriteResponse.Outcome;
import org.jspecify.annotations.Nullable;

/// One write of a raw undo: it latches the keys, confirms its leadership, asks the tracker, and
/// writes in the same term. So another write to a key is either in the tracker or comes after this
/// one. Used once.
final class UndoWrite implements RestoreLatches.Latch {
  private final RestoreLatches kv;
  private final WriteTrackers trackers;
  private final RawRules rules;
  private final UndoWriteRequest request;
  private final RegionContext context;
  private final List<Key> keys;

  /// The keys that may be written. Those in use are left out, so that they cannot delay the others.
  private final NavigableSet<Key> latched = new TreeSet<>();

  private final Consumer<UndoWriteResponse> respond;

  UndoWrite(
      RestoreLatches kv,
      WriteTrackers trackers,
      RawRules rules,
      UndoWriteRequest request,
      Consumer<UndoWriteResponse> respond) {
    this.kv = kv;
    this.trackers = trackers;
    this.rules = rules;
    this.request = request;
    this.context = RegionRequests.leaderContext(request.getContext());
    this.keys = request.getChangesList().stream().map(UndoWrite::keyOf).toList();
    this.respond = respond;
  }

  private static Key keyOf(Change change) {
    return Key.of(WireBytes.of(change.getKey()));
  }

  void start() {
    var seen = trackers.find(request.getRange().getTracker(), keys);
    request.getChangesList().stream()
        .filter(change -> !change.getIsWritten())
        .map(UndoWrite::keyOf)
        .filter(key -> seen == null || !seen.written().contains(key))
        .forEach(latched::add);
    if (!kv.tryAcquire(this)) {
      respond.accept(refusal(RestoreLatches.BUSY));
      return;
    }
    kv.read(
        context,
        read -> {
          switch (read) {
            case ReadOutcome.Refused(var error) -> finish(refusal(error));
            case ReadOutcome.Granted(var view) -> check(view);
          }
        });
  }

  @Override
  public boolean isWrittenBy(List<? extends Mutation> mutations) {
    return mutations.stream().anyMatch(this::isWrittenBy);
  }

  private boolean isWrittenBy(Mutation mutation) {
    var first = Key.of(mutation.firstKey());
    var next = latched.ceiling(first);
    if (next == null || mutation.family() != ColumnFamily.DEFAULT) {
      return false;
    }
    return mutation instanceof Mutation.DeleteRange(_, _, var end)
        ? end.length == 0 || next.compareTo(Key.of(end)) < 0
        : next.equals(first);
  }

  private void check(RegionView view) {
    for (var key : keys) {
      var outside = RegionRequests.checkKeyInRegion(view.region(), key.bytes());
      if (outside != null) {
        finish(refusal(outside));
        return;
      }
    }
    var seen = trackers.find(request.getRange().getTracker(), keys);
    if (seen == null) {
      finish(error("another command has continued or ended this undo"));
    } else if (seen.gap() != 0 && seen.gap() != request.getAcceptedGap()) {
      finish(UndoWriteResponse.newBuilder().setGap(seen.gap()).build());
    } else {
      write(view, seen.written());
    }
  }

  private void write(RegionView view, Set<Key> written) {
    var response = UndoWriteResponse.newBuilder();
    var mutations = new ArrayList<Mutation>();
    long now = rules.nowSeconds();
    try {
      for (var change : request.getChangesList()) {
        var key = keyOf(change);
        byte[] stored = view.reads().get(ColumnFamily.DEFAULT, key.bytes());
        byte[] value =
            stored != null && rules.format().isLive(stored, now)
                ? rules.format().value(stored)
                : null;
        if (latched.contains(key) && !written.contains(key) && isFromStart(change, value)) {
          mutations.add(toMutation(change));
          response.addOutcomes(Outcome.WRITTEN);
        } else {
          byte[] wanted = change.hasValue() ? WireBytes.of(change.getValue()) : null;
          response.addOutcomes(
              Arrays.equals(value, wanted) ? Outcome.ALREADY_WANTED : Outcome.KEPT);
        }
      }
    } catch (CairnException unreadable) {
      finish(error("cannot read the keys: " + unreadable.getMessage()));
      return;
    }
    var moved = view.confirm();
    if (moved != null || mutations.isEmpty()) {
      finish(moved != null ? refusal(moved) : response.build());
      return;
    }
    kv.unlatched()
        .write(
            context.fencedBy(view),
            new WriteCommand.Mutate(mutations),
            outcome ->
                finish(
                    outcome instanceof WriteOutcome.Refused(var error)
                        ? refusal(error)
                        : response.build()));
  }

  /// This also finds changes outside the Raft log, and most of those in a gap.
  private static boolean isFromStart(Change change, byte @Nullable [] value) {
    return value == null
        ? !change.hasStartDigest()
        : change
            .getStartDigest()
            .equals(ByteString.copyFrom(Hashing.sha256().hashBytes(value).asBytes()));
  }

  private Mutation toMutation(Change change) {
    byte[] key = WireBytes.of(change.getKey());
    return change.hasValue()
        ? new Mutation.Put(
            ColumnFamily.DEFAULT,
            key,
            rules.format().encode(WireBytes.of(change.getValue()), change.getExpiry()))
        : new Mutation.Delete(ColumnFamily.DEFAULT, key);
  }

  private void finish(UndoWriteResponse response) {
    kv.release(this);
    respond.accept(response);
  }

  static UndoWriteResponse error(String reason) {
    return UndoWriteResponse.newBuilder().setError(reason).build();
  }

  static UndoWriteResponse refusal(RegionError error) {
    return UndoWriteResponse.newBuilder().setRegionError(ErrorMapper.regionError(error)).build();
  }
}
