package dev.cairn.pd.revisions;

import kvproto.mvccpb.Event;
import kvproto.mvccpb.Event.EventType;

/// One version of a key: a put or delete event and its revision.
record Version(Spot spot, Event event) {
  /// The approximate memory use of an event beyond its serialized size.
  private static final int OVERHEAD_BYTES = 250;

  boolean isDeletion() {
    return event.getType() == EventType.DELETE;
  }

  long revision() {
    return spot.revision();
  }

  int bytes() {
    return event.getSerializedSize() + OVERHEAD_BYTES;
  }
}
