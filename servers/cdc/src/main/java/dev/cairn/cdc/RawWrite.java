package dev.cairn.cdc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import kvproto.cdcpb.RawEvent;

/// An applied change of raw keys. Keys and ranges are stored ones.
sealed interface RawWrite {
  int OWN_BYTES = 160;

  boolean overlaps(KeyRange keys);

  /// The message for its effect on `keys`, which it must overlap.
  RawEvent.Change within(KeyRange keys, RawEncoder encoder);

  /// An estimate of its memory.
  long bytes();

  /// A put or a deletion. All subscriptions share its message.
  record OfKey(Key key, RawEvent.Change message) implements RawWrite {
    @Override
    public boolean overlaps(KeyRange keys) {
      return keys.contains(key);
    }

    @Override
    public RawEvent.Change within(KeyRange keys, RawEncoder encoder) {
      return message;
    }

    @Override
    public long bytes() {
      return (long) OWN_BYTES + message.getSerializedSize();
    }
  }

  /// A range deletion.
  record OfRange(KeyRange range) implements RawWrite {
    @Override
    public boolean overlaps(KeyRange keys) {
      return keys.overlaps(range);
    }

    @Override
    public RawEvent.Change within(KeyRange keys, RawEncoder encoder) {
      return RawEvent.Change.newBuilder()
          .setDeletedRange(encoder.range(range.intersection(keys)))
          .build();
    }

    @Override
    public long bytes() {
      return (long) OWN_BYTES + range.start().length() + range.end().length();
    }
  }
}
