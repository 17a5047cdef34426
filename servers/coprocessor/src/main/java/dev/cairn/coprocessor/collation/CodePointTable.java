package dev.cairn.coprocessor.collation;

import com.google.common.base.Supplier;
import com.google.common.base.Suppliers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.zip.GZIPInputStream;

/// Maps every code point to a few bytes, such as its weights in a collation. A table is read from a
/// compressed resource when it is first used. Thread-safe.
///
/// ```
/// table = ("#" comment | run)*
/// run   = FIRST_CODE_POINT " " STEP " " BYTES      in hexadecimal, ascending, one per line
/// ```
///
/// From one code point of a run to the next, `STEP` is added to the bytes as a big-endian number.
final class CodePointTable {
  static final CodePointTable UNICODE_CI = new CodePointTable("utf8mb4_unicode_ci");
  static final CodePointTable UNICODE_0900_AI_CI = new CodePointTable("utf8mb4_0900_ai_ci");
  static final CodePointTable GBK_CHINESE_CI = new CodePointTable("gbk_chinese_ci");
  static final CodePointTable GB18030_CHINESE_CI = new CodePointTable("gb18030_chinese_ci");
  static final CodePointTable GB18030_UPPER = new CodePointTable("gb18030_upper");
  static final CodePointTable GB18030_LOWER = new CodePointTable("gb18030_lower");

  private final Supplier<Runs> runs;

  private CodePointTable(String name) {
    this.runs = Suppliers.memoize(() -> new Runs(read(name + ".txt.gz")));
  }

  /// The array may be shared and must not be changed.
  byte[] get(int codePoint) {
    return runs.get().get(codePoint);
  }

  /// For a table whose values are code points of three bytes.
  int map(int codePoint) {
    var bytes = get(codePoint);
    return (bytes[0] & 0xFF) << 16 | (bytes[1] & 0xFF) << 8 | (bytes[2] & 0xFF);
  }

  private static List<String> read(String resource) {
    try (var file =
            Objects.requireNonNull(CodePointTable.class.getResourceAsStream(resource), resource);
        var in = new GZIPInputStream(file)) {
      return new String(in.readAllBytes(), StandardCharsets.US_ASCII)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the resource " + resource, e);
    }
  }

  private static final class Runs {
    private final int[] starts;
    private final int[] steps;
    private final byte[][] values;

    /// So that most text needs no search.
    private final byte[][] basicPlane = new byte[Character.MAX_VALUE + 1][];

    Runs(List<String> lines) {
      starts = new int[lines.size()];
      steps = new int[lines.size()];
      values = new byte[lines.size()][];
      for (int i = 0; i < starts.length; i++) {
        var fields = lines.get(i).split(" ", -1);
        starts[i] = HexFormat.fromHexDigits(fields[0]);
        steps[i] = HexFormat.fromHexDigits(fields[1]);
        values[i] = HexFormat.of().parseHex(fields[2]);
      }
      Arrays.setAll(basicPlane, this::search);
    }

    byte[] get(int codePoint) {
      return codePoint < basicPlane.length ? basicPlane[codePoint] : search(codePoint);
    }

    private byte[] search(int codePoint) {
      int found = Arrays.binarySearch(starts, codePoint);
      int run = found >= 0 ? found : -found - 2;
      int carry = (codePoint - starts[run]) * steps[run];
      var value = carry == 0 ? values[run] : values[run].clone();
      for (int i = value.length - 1; i >= 0 && carry > 0; i--) {
        carry += value[i] & 0xFF;
        value[i] = (byte) carry;
        carry >>= Byte.SIZE;
      }
      return value;
    }
  }
}
