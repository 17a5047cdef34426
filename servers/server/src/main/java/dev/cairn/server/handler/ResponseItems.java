package dev.cairn.server.handler;

import com.google.protobuf.MessageLite;
import dev.cairn.engine.replicated.RequestMemory;
import dev.cairn.engine.replicated.RequestRefusedException;
import java.util.ArrayList;
import java.util.List;

/// The repeated field of a response, for a read that skips or decodes much of what it loads. From
/// its creation on, the request pays for these items instead of for all of its reads.
///
/// Clients take a short result to mean that there is no more, so a response that does not fit fails
/// instead of being truncated. Not thread-safe.
public final class ResponseItems<T extends MessageLite> {
  /// Leaves room for the framing, and bounds the number of items.
  static final long ITEM_OVERHEAD_BYTES = 56;

  private final RequestMemory memory;
  private final long bytesMax;
  private final List<T> items = new ArrayList<>();
  private long bytes;

  /// @param bytesMax the size of the largest response
  public ResponseItems(RequestMemory memory, long bytesMax) {
    this.memory = memory;
    this.bytesMax = bytesMax;
    memory.stream();
  }

  /// @throws RequestRefusedException if the item does not fit
  public void add(T item) {
    memory.addResult(item.getSerializedSize() + ITEM_OVERHEAD_BYTES, bytesMax);
    items.add(item);
    bytes += item.getSerializedSize();
  }

  /// The encoded size of the items.
  public long bytes() {
    return bytes;
  }

  public int size() {
    return items.size();
  }

  public List<T> list() {
    return items;
  }
}
