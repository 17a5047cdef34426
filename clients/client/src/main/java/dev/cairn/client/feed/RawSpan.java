package dev.cairn.client.feed;

import dev.cairn.client.error.RejectedException;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.routing.Target;
import java.util.function.Consumer;
import kvproto.cdcpb.ChangeDataRequest;
import kvproto.cdcpb.Event;
import kvproto.cdcpb.RawEvent;
import kvproto.cdcpb.RawPosition;
import kvproto.kvrpcpb.APIVersion;
import org.jspecify.annotations.Nullable;

/// A subscription to raw keys. It passes their changes on as they arrive.
final class RawSpan extends Span {
  private final KeyCodec codec;
  private final boolean withReceipts;
  private final Consumer<RawEvent.Change> changes;
  private @Nullable RawPosition rawPosition;

  RawSpan(
      Gap origin,
      Target target,
      KeyCodec codec,
      boolean withReceipts,
      Consumer<RawEvent.Change> changes) {
    super(origin, target);
    this.codec = codec;
    this.withReceipts = withReceipts;
    this.changes = changes;
    this.rawPosition = origin.start().rawPosition();
  }

  @Override
  void describe(ChangeDataRequest.Builder request) {
    var raw = request.setKvApi(ChangeDataRequest.KvAPI.RawKV).getCairnRawBuilder();
    raw.setApiVersion(codec.prefix().isEmpty() ? APIVersion.V1 : APIVersion.V2);
    raw.setWithReceipts(withReceipts);
    if (rawPosition != null) {
      raw.setResumeAfter(rawPosition);
    }
  }

  @Override
  boolean onEvent(Event event) {
    var raw = event.getCairnRaw();
    if (!event.hasCairnRaw() || raw.getChangesList().stream().anyMatch(RawSpan::isUnknown)) {
      throw new RejectedException(
          "cannot watch: store " + target().store() + " sent raw changes in an unknown format",
          null);
    }
    raw.getChangesList().forEach(changes);
    rawPosition = raw.hasPosition() ? raw.getPosition() : null;
    if (raw.hasPosition()) {
      onInitialized();
    }
    return true;
  }

  private static boolean isUnknown(RawEvent.Change change) {
    return change.getKindCase() == RawEvent.Change.KindCase.KIND_NOT_SET;
  }

  @Override
  Start onEnd() {
    return new Start(position(), isSkipping(), rawPosition);
  }
}
