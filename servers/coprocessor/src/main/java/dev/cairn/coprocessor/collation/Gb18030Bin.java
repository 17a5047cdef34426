package dev.cairn.coprocessor.collation;

import java.util.Arrays;

/// The order of `gb18030_bin`: that of the bytes in GB 18030.
final class Gb18030Bin {
  /// The private use characters that got four bytes in the editions of 2005 and 2022. TiDB's sort
  /// key has a zero byte after each.
  private static final String MOVED =
      "\uE78D\uE78E\uE78F\uE790\uE791\uE792\uE793\uE794\uE795\uE796"
          + "\uE7C7\uE81E\uE826\uE82B\uE82C\uE832\uE843\uE854\uE864";

  static final Weights WEIGHTS = new Weights(Gb18030Bin::weight);

  private Gb18030Bin() {}

  private static byte[] weight(int c) {
    if (c < 0x80) {
      return new byte[] {(byte) c};
    }
    var bytes = Character.toString(c).getBytes(Gbk.GB18030);
    return MOVED.indexOf(c) < 0 ? bytes : Arrays.copyOf(bytes, bytes.length + 1);
  }
}
