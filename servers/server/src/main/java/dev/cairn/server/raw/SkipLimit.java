package dev.cairn.server.raw;

import com.google.protobuf.ByteString;
import dev.cairn.engine.ReadAheadCursor;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Ends a scan that has skipped many hidden pairs, which bounds the work of one request. Not
/// thread-safe.
final class SkipLimit implements RawRangeScan.Sink {
  private static final int PAIRS_MAX = 4_096;
  private static final int BYTES_MAX = 16 << 20;

  private final RawRangeScan.Sink sink;
  private int skippedPairs;
  private long skippedBytes;
  private @Nullable ByteString resumeAfter;

  SkipLimit(RawRangeScan.Sink sink) {
    this.sink = sink;
  }

  @Override
  public boolean accept(byte[] key, ReadAheadCursor pair) {
    return sink.accept(key, pair);
  }

  @Override
  public boolean skip(ReadAheadCursor pair) {
    skippedBytes += pair.valueLength();
    if (++skippedPairs == PAIRS_MAX || skippedBytes >= BYTES_MAX) {
      resumeAfter = ByteString.copyFrom(pair.key());
    }
    return resumeAfter == null;
  }

  @Override
  public int valuesWanted() {
    return sink.valuesWanted();
  }

  @Override
  public long bytes() {
    return sink.bytes() + skippedBytes;
  }

  /// The key at which it has ended the scan, if it has.
  Optional<ByteString> resumeAfter() {
    return Optional.ofNullable(resumeAfter);
  }
}
