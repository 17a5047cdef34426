package dev.cairn.engine.raftlog.segment;

/// Packs a log position into a long: the segment number in the high 32 bits and the offset in the
/// low 32, so later positions are greater. 0 means none.
final class LogPosition {
  static final long NONE = 0;

  private LogPosition() {}

  static long of(int segment, long offset) {
    return (long) segment << 32 | offset;
  }

  static int segment(long position) {
    return (int) (position >>> 32);
  }

  static long offset(long position) {
    return position & 0xffff_ffffL;
  }
}
