package dev.cairn.coprocessor.function.regexp;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Rewrites a pattern of Go's RE2 for RE2/J, checking its syntax and size on the way.
///
/// RE2/J has the tables of Unicode 6, loops forever when it folds the case of U+1C80, and does not
/// bound nested repetitions. So it gets every literal and class as explicit ranges, already folded.
final class PatternTranslator {
  /// RE2's limit on a count, and on the product of nested counts.
  private static final int REPEATS_MAX = 1000;

  private static final int DEPTH_MAX = 200;

  /// Of characters, classes and groups, with repetitions written out.
  private static final int ELEMENTS_MAX = 1 << 16;

  private static final int TRANSLATION_LENGTH_MAX = 1 << 22;
  private static final String COUNT = "(0|[1-9]\\d*+)";
  private static final Pattern REPETITION =
      Pattern.compile("(?:[*+?]|\\{" + COUNT + "(," + COUNT + "?)?\\})\\??");
  private static final Pattern ASSERTION_OR_DOT = Pattern.compile("[.^$]|\\\\[AbBz]");

  private final PatternReader reader;
  private final StringBuilder output = new StringBuilder();
  private final Deque<Group> outerGroups = new ArrayDeque<>();
  private Group group = new Group(false);

  /// Where the repetition that was just read starts, or -1.
  private int repetitionStart = -1;

  /// What has been read of one pair of parentheses, or of the whole pattern.
  private static final class Group {
    boolean ignoreCase;
    int elements;
    int repeats = 1;

    /// The size and the product of counts of what a repetition would apply to; 0 if nothing.
    int operandElements;

    int operandRepeats;

    Group(boolean ignoreCase) {
      this.ignoreCase = ignoreCase;
    }

    /// Starts the next operand. The previous one can no longer be repeated.
    void add(int newElements, int newRepeats) {
      elements += operandElements;
      repeats = Math.max(repeats, operandRepeats);
      operandElements = newElements;
      operandRepeats = newRepeats;
    }
  }

  private PatternTranslator(String pattern) {
    this.reader = new PatternReader(pattern);
  }

  static String translate(String pattern) {
    if (pattern.length() > ELEMENTS_MAX) {
      throw RegexpErrors.tooComplex("it is longer than " + ELEMENTS_MAX + " characters");
    }
    return new PatternTranslator(pattern).translateAll();
  }

  private String translateAll() {
    while (!reader.atEnd()) {
      if (!translateRepetition()) {
        repetitionStart = -1;
        translateElement();
      }
      checkSize();
    }
    if (!outerGroups.isEmpty()) {
      throw reader.errorToEnd("missing closing )", 0);
    }
    return output.toString();
  }

  private void checkSize() {
    if (group.elements + group.operandElements > ELEMENTS_MAX) {
      throw RegexpErrors.tooComplex("it expands to more than " + ELEMENTS_MAX + " elements");
    }
    if (output.length() > TRANSLATION_LENGTH_MAX) {
      throw RegexpErrors.tooComplex("its character classes are too large");
    }
  }

  private void translateElement() {
    var unchanged = reader.accept(ASSERTION_OR_DOT);
    if (unchanged != null) {
      output.append(unchanged.group());
      group.add(1, 1);
    } else if (reader.startsWith("(")) {
      openGroup();
    } else if (reader.accept(")")) {
      closeGroup();
    } else if (reader.accept("|")) {
      // RE2/J merges the common start of adjacent alternatives, and takes `A` and `[Aa]` for the
      // same. An alternative that never matches keeps them apart.
      output.append("|\\x{D800}|");
      group.add(0, 0);
    } else if (reader.accept("\\Q")) {
      while (!reader.atEnd() && !reader.accept("\\E")) {
        int c = reader.next();
        append(PatternReader.range(c, c, group.ignoreCase));
      }
    } else {
      append(reader.readCharacters(group.ignoreCase));
    }
  }

  private void append(CodePointSet characters) {
    characters.appendTo(output);
    group.add(1, 1);
  }

  private boolean translateRepetition() {
    int start = reader.position();
    var repetition = reader.accept(REPETITION);
    if (repetition == null) {
      return false;
    }
    int min = count(repetition.group(1), 1);
    int max = count(repetition.group(3), min);
    if (min > max || max > REPEATS_MAX) {
      throw reader.error("invalid repeat count", start);
    }
    if (repetitionStart >= 0) {
      throw reader.error("invalid nested repetition operator", repetitionStart);
    }
    if (group.operandElements == 0) {
      throw reader.error("missing argument to repetition operator", start);
    }
    boolean unbounded = repetition.group(2) != null && repetition.group(3) == null;
    group.operandRepeats *= unbounded ? Math.max(1, max) : max;
    group.operandElements *= Math.max(1, max);
    if (group.operandRepeats > REPEATS_MAX) {
      throw reader.error("invalid repeat count", start);
    }
    output.append(repetition.group());
    repetitionStart = start;
    return true;
  }

  private static int count(@Nullable String digits, int absent) {
    return digits == null
        ? absent
        : digits.length() > 4 ? Integer.MAX_VALUE : Integer.parseInt(digits);
  }

  private void openGroup() {
    int start = reader.position();
    if (reader.accept("(?P<") || reader.accept("(?<")) {
      var name = reader.readUntil(">");
      if (name == null) {
        throw reader.errorToEnd("invalid named capture", start);
      }
      if (!name.matches("\\w+")) {
        throw reader.error("invalid named capture", start);
      }
    } else if (reader.accept("(?")) {
      translateFlags(start);
      return;
    } else {
      reader.next();
    }
    output.append('(');
    enter(group.ignoreCase);
  }

  /// Reads the rest of `(?flags)` or `(?flags:`, and keeps the flag `i` from RE2/J.
  private void translateFlags(int start) {
    var flags = new StringBuilder();
    boolean ignoreCase = group.ignoreCase;
    boolean clearing = false;
    int previous = 0;
    int c = reader.next();
    while ("imsU".indexOf(c) >= 0 || (c == '-' && !clearing)) {
      clearing |= c == '-';
      if (c == 'i') {
        ignoreCase = !clearing;
      } else {
        flags.appendCodePoint(c);
      }
      previous = c;
      c = reader.next();
    }
    if ((c != ':' && c != ')') || previous == '-') {
      throw reader.error("invalid or unsupported Perl syntax", start);
    }
    output.append("(?").append(flags).append(clearing ? "i" : "-i").appendCodePoint(c);
    if (c == ':') {
      enter(ignoreCase);
    } else {
      group.ignoreCase = ignoreCase;
    }
  }

  private void enter(boolean ignoreCase) {
    if (outerGroups.size() == DEPTH_MAX) {
      throw RegexpErrors.tooComplex("it nests more than " + DEPTH_MAX + " groups");
    }
    outerGroups.push(group);
    group = new Group(ignoreCase);
  }

  private void closeGroup() {
    if (outerGroups.isEmpty()) {
      throw reader.errorToEnd("unexpected )", 0);
    }
    var closed = group;
    closed.add(0, 0);
    group = outerGroups.pop();
    group.add(closed.elements + 1, closed.repeats);
    output.append(')');
  }
}
