package dev.cairn.coprocessor.function.regexp;

import dev.cairn.coprocessor.collation.Unicode15;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/// A mutable set of characters, held as ranges.
final class CodePointSet {
  /// The first and last character of ranges that neither overlap nor touch.
  private final NavigableMap<Integer, Integer> ranges = new TreeMap<>();

  /// @param bounds the first and last character of each range, such as `09af`
  static CodePointSet ofRanges(String bounds) {
    var set = new CodePointSet();
    for (int i = 0; i < bounds.length(); i += 2) {
      set.add(bounds.charAt(i), bounds.charAt(i + 1));
    }
    return set;
  }

  /// Tests every character.
  static CodePointSet matching(IntPredicate test) {
    var set = new CodePointSet();
    int start = 0;
    for (int c = 0; c <= Character.MAX_CODE_POINT + 1; c++) {
      if (c > Character.MAX_CODE_POINT || !test.test(c)) {
        if (start < c) {
          set.add(start, c - 1);
        }
        start = c + 1;
      }
    }
    return set;
  }

  boolean isEmpty() {
    return ranges.isEmpty();
  }

  void add(int first, int last) {
    var before = ranges.floorEntry(first);
    int start = before != null && before.getValue() >= first - 1 ? before.getKey() : first;
    var absorbed = ranges.subMap(start, true, last + 1, true);
    var lastAbsorbed = absorbed.lastEntry();
    int end = lastAbsorbed == null ? last : Math.max(last, lastAbsorbed.getValue());
    absorbed.clear();
    ranges.put(start, end);
  }

  void addAll(CodePointSet other) {
    other.ranges.forEach(this::add);
  }

  CodePointSet complement() {
    var complement = new CodePointSet();
    int next = 0;
    for (var range : ranges.entrySet()) {
      if (next < range.getKey()) {
        complement.add(next, range.getKey() - 1);
      }
      next = range.getValue() + 1;
    }
    if (next <= Character.MAX_CODE_POINT) {
      complement.add(next, Character.MAX_CODE_POINT);
    }
    return complement;
  }

  /// A set with these characters in every case.
  CodePointSet withAllCases() {
    var result = new CodePointSet();
    result.addAll(this);
    for (var range : ranges.entrySet()) {
      for (var cases : Cases.OF.subMap(range.getKey(), true, range.getValue(), true).values()) {
        cases.forEach(c -> result.add(c, c));
      }
    }
    return result;
  }

  /// Writes the set as a character class.
  void appendTo(StringBuilder pattern) {
    if (isEmpty()) {
      pattern.append("[^\\x00-\\x{10FFFF}]");
      return;
    }
    pattern.append('[');
    ranges.forEach((first, last) -> {
      pattern.append("\\x{").append(Integer.toHexString(first)).append('}');
      if (last > first) {
        pattern.append("-\\x{").append(Integer.toHexString(last)).append('}');
      }
    });
    pattern.append(']');
  }

  /// Unicode's simple case folding, computed on first use.
  private static final class Cases {
    private static final int CAPITAL_I_WITH_DOT = 0x130;
    private static final int DOTLESS_I = 0x131;
    private static final int CASED_MAX = 0x1FFFF;

    /// For each character that has several cases, all of them.
    static final NavigableMap<Integer, List<Integer>> OF = compute();

    private static NavigableMap<Integer, List<Integer>> compute() {
      Map<Integer, List<Integer>> byFolded = new HashMap<>();
      var cases = new TreeMap<Integer, List<Integer>>();
      for (int c = 0; c <= CASED_MAX; c++) {
        int folded = Unicode15.toLowerCase(Unicode15.toUpperCase(c));
        if (folded != c && c != CAPITAL_I_WITH_DOT && c != DOTLESS_I) {
          var all = byFolded.computeIfAbsent(folded, first -> new ArrayList<>(List.of(first)));
          all.add(c);
          cases.put(c, all);
          cases.put(folded, all);
        }
      }
      return cases;
    }
  }
}
