package dev.cairn.tools.undo;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.client.internal.raw.RawExecutor;
import dev.cairn.client.internal.raw.RawOperation;
import dev.cairn.client.internal.raw.RawOptions;
import dev.cairn.client.internal.raw.RawRpc;
import dev.cairn.client.internal.raw.RawSender;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.routing.RegionLocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import kvproto.cairnpb.RawUndoGrpc;
import kvproto.cairnpb.UndoWriteRequest;
import kvproto.cairnpb.UndoWriteRequest.Change;
import kvproto.cairnpb.UndoWriteResponse;
import kvproto.kvrpcpb.Context;

/// Writes raw keys through the leaders of their Regions, which skip those that were written since
/// the [WriteTracking] started. Batches must come in key order.
public final class RawDifferenceWriter implements DifferenceWriter {
  private static final RawRpc<UndoWriteRequest, UndoWriteResponse> WRITE =
      new RawRpc<>(
          RawUndoGrpc.getWriteMethod(),
          true,
          UndoWriteResponse::hasRegionError,
          UndoWriteResponse::getRegionError,
          UndoWriteResponse::getError);

  private final WriteTracking tracking;
  private final KeyCodec codec;
  private final Runnable onUntracked;
  private final RawSender sender;
  private final RawExecutor executor;

  /// @param codec that of the raw keys
  /// @param onUntracked runs before keys are written whose later writes the stores may have missed.
  ///   Unless it throws, those are written that still have their value from the start.
  public RawDifferenceWriter(WriteTracking tracking, KeyCodec codec, Runnable onUntracked) {
    var cluster = tracking.cluster();
    this.tracking = tracking;
    this.codec = codec;
    this.onUntracked = onUntracked;
    // This codec leaves stored keys unchanged.
    this.sender = new RawSender(cluster, KeyCodec.RAW);
    this.executor =
        new RawExecutor(
            cluster.router(),
            new RawOptions(cluster.timeout(), cluster.timeout().dividedBy(3), true));
  }

  @Override
  public List<Outcome> write(List<Difference> batch) {
    var changes = batch.stream().map(this::toChange).toList();
    tracking.narrow(changes.getFirst().getKey());
    var outcomes = new ArrayList<Outcome>();
    while (outcomes.size() < changes.size()) {
      writeInOneRegion(changes.subList(outcomes.size(), changes.size()))
          .getOutcomesList()
          .forEach(outcome -> outcomes.add(toOutcome(outcome)));
    }
    return outcomes;
  }

  private UndoWriteResponse writeInOneRegion(List<Change> changes) {
    var request = new Request(changes, Set.of(), 0);
    while (true) {
      var source = request;
      var response =
          executor
              .await(new RawOperation<>("undo", call -> sender.send(call, WRITE, source)))
              .response();
      if (response.getGap() == 0) {
        return response;
      }
      var written = tracking.find(request.changes.stream().map(Change::getKey).toList());
      if (!written.isComplete()) {
        onUntracked.run();
      }
      request = new Request(request.changes, written.keys(), response.getGap());
    }
  }

  private Change toChange(Difference difference) {
    var key = codec.toStored(codec.toWire(difference.key()));
    var change = Change.newBuilder().setKey(ByteString.copyFrom(key.bytes()));
    var start = difference.startValue();
    if (start != null) {
      change.setStartDigest(
          ByteString.copyFrom(Hashing.sha256().hashBytes(start.asReadOnlyByteBuffer()).asBytes()));
    }
    var wanted = difference.wanted();
    if (wanted != null) {
      change.setValue(wanted.value()).setExpiry(wanted.expiry());
    }
    return change.build();
  }

  private static Outcome toOutcome(UndoWriteResponse.Outcome outcome) {
    return switch (outcome) {
      case WRITTEN -> Outcome.WRITTEN;
      case ALREADY_WANTED -> Outcome.ALREADY_WANTED;
      case KEPT, UNRECOGNIZED -> Outcome.KEPT;
    };
  }

  /// Cuts its changes down to those that one Region takes.
  private final class Request implements RawSender.RequestSource<UndoWriteRequest> {
    private final Set<ByteString> written;
    private final long acceptedGap;
    private List<Change> changes;

    Request(List<Change> changes, Set<ByteString> written, long acceptedGap) {
      this.changes = changes;
      this.written = written;
      this.acceptedGap = acceptedGap;
    }

    @Override
    public Key lookupKey() {
      return keyOf(changes.getFirst());
    }

    @Override
    public UndoWriteRequest build(RegionLocation location, Context.Builder context) {
      changes = changes.stream().filter(one -> location.range().contains(keyOf(one))).toList();
      var request =
          UndoWriteRequest.newBuilder()
              .setContext(context)
              .setRange(tracking.range())
              .setAcceptedGap(acceptedGap);
      changes.forEach(
          one -> request.addChanges(one.toBuilder().setIsWritten(written.contains(one.getKey()))));
      return request.build();
    }

    @Override
    public boolean shrink() {
      if (changes.size() == 1) {
        return false;
      }
      changes = changes.subList(0, changes.size() / 2);
      return true;
    }

    private static Key keyOf(Change change) {
      return Key.of(change.getKey().toByteArray());
    }
  }
}
