package dev.cairn.fuzz;

import java.nio.ByteBuffer;
import java.util.List;

/// A decoder that trusts a length, but only after a tag that no sample has. Random mutation would
/// need about 2^64 runs to get there, so the fuzzer finds it only if the instrumentation works.
final class PlantedBug {
  private static final long TAG = 0x5EED_CA12_0BAD_F00DL;

  private PlantedBug() {}

  static List<Decoder> all() {
    return List.of(new Decoder("planted-bug", List.of(new byte[16]), PlantedBug::decode));
  }

  private static void decode(byte[] input) {
    var in = ByteBuffer.wrap(input);
    if (in.remaining() > Long.BYTES && in.getLong() == TAG) {
      in.get(new byte[in.get()]);
    }
  }
}
