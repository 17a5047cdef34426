package dev.cairn.pd.service.etcd;

import kvproto.mvccpb.Event;
import kvproto.mvccpb.Event.EventType;

/// One version of a key: a put or delete event and its revision.
record KeyVersion(Revision position, Event event) {
  /// The approximate memory use of an event beyond its serialized size.
  private static final int OVERHEAD_BYTES = 250;

  boolean isDeletion() {
    return event.getType() == EventType.DELETE;
  }

  long revision() {
    return position.main();
  }

  int bytes() {
    return event.getSerializedSize() + OVERHEAD_BYTES;
  }
}
