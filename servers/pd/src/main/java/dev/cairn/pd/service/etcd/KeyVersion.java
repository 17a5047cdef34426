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

  /// The index has another copy of the key, and so has its lease.
  int bytes() {
    int copies = event.getKv().getLease() == 0 ? 1 : 2;
    return event.getSerializedSize() + copies * event.getKv().getKey().size() + OVERHEAD_BYTES;
  }
}
