package dev.cairn.coprocessor.collation;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.Character.UnicodeScript;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// Character properties as of Unicode 15.0, which TiDB has. They come from a resource, because
/// those of [Character] change with the JDK.
public final class Unicode15 {
  private static final String RESOURCE = "unicode-15.txt";

  /// By the numbers of [Character#getType(int)], of which one is unused.
  private static final List<String> CATEGORIES =
      List.of(
          "Cn Lu Ll Lt Lm Lo Mn Me Mc Nd Nl No Zs Zl Zp Cc Cf - Co Cs Pd Ps Pe Pc Po Sm Sc Sk So Pi Pf"
              .split(" ", -1));

  private static final List<Range> RANGES = read();
  private static final int[] STARTS = RANGES.stream().mapToInt(Range::start).toArray();

  /// The range of each character of the Basic Multilingual Plane, so that most text needs no
  /// search.
  private static final Range[] BASIC_PLANE = new Range[Character.MAX_VALUE + 1];

  static {
    Arrays.setAll(BASIC_PLANE, Unicode15::search);
  }

  /// Consecutive characters with the same properties.
  private record Range(int start, int type, UnicodeScript script, int toUpper, int toLower) {}

  private Unicode15() {}

  /// The general category, as [Character#getType(int)] numbers it.
  public static int type(int c) {
    return range(c).type;
  }

  public static UnicodeScript script(int c) {
    return range(c).script;
  }

  public static int toUpperCase(int c) {
    return c + range(c).toUpper;
  }

  public static int toLowerCase(int c) {
    return c + range(c).toLower;
  }

  private static Range range(int c) {
    return c < BASIC_PLANE.length ? BASIC_PLANE[c] : search(c);
  }

  private static Range search(int c) {
    int found = Arrays.binarySearch(STARTS, c);
    return RANGES.get(found >= 0 ? found : -found - 2);
  }

  private static List<Range> read() {
    try (var in = Objects.requireNonNull(Unicode15.class.getResourceAsStream(RESOURCE), RESOURCE)) {
      var lines = new String(in.readAllBytes(), US_ASCII).lines();
      return lines.filter(line -> !line.startsWith("#")).map(Unicode15::parse).toList();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the resource " + RESOURCE, e);
    }
  }

  private static Range parse(String line) {
    var fields = line.split(" ", -1);
    return new Range(
        Integer.parseInt(fields[0], 16),
        CATEGORIES.indexOf(fields[1]),
        UnicodeScript.valueOf(fields[2]),
        Integer.parseInt(fields[3]),
        Integer.parseInt(fields[4]));
  }
}
