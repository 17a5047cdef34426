package dev.cairn.coprocessor.task;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.coprocessor.context.Resources;
import dev.cairn.coprocessor.storage.KvSource;
import java.util.List;

/// What a task works on.
///
/// @param plan the encoded tipb request
/// @param ranges ascending, also for a descending scan
/// @param paging the limits after which a scan may stop early
public record TaskInput(
    ByteString plan, List<KeyRange> ranges, Paging paging, KvSource source, Resources env) {
  public TaskInput {
    ranges = List.copyOf(ranges);
  }

  /// The size of a page of results; 0 means no limit.
  public record Paging(long rows, long bytes) {
    public static final Paging NONE = new Paging(0, 0);
  }
}
