package dev.cairn.coprocessor.function.regexp;

import dev.cairn.coprocessor.context.SqlException;
import java.util.HexFormat;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A position in a pattern, from which it reads literal characters and character classes.
final class PatternReader {
  private static final String INVALID_RANGE = "invalid character class range";

  private final String pattern;
  private int position;

  PatternReader(String pattern) {
    this.pattern = pattern;
  }

  int position() {
    return position;
  }

  boolean atEnd() {
    return position == pattern.length();
  }

  boolean startsWith(String prefix) {
    return pattern.startsWith(prefix, position);
  }

  /// Skips `prefix` if it is next.
  boolean accept(String prefix) {
    boolean found = startsWith(prefix);
    position += found ? prefix.length() : 0;
    return found;
  }

  /// The next character, or -1 at the end.
  int next() {
    if (atEnd()) {
      return -1;
    }
    int c = pattern.codePointAt(position);
    position += Character.charCount(c);
    return c;
  }

  /// Skips what `syntax` matches here, if anything.
  @Nullable MatchResult accept(Pattern syntax) {
    var matcher = syntax.matcher(pattern).region(position, pattern.length());
    if (!matcher.lookingAt()) {
      return null;
    }
    position = matcher.end();
    return matcher;
  }

  /// Returns the text before the next `terminator` and skips both, or returns null.
  @Nullable String readUntil(String terminator) {
    int end = pattern.indexOf(terminator, position);
    if (end < 0) {
      return null;
    }
    var text = pattern.substring(position, end);
    position = end + terminator.length();
    return text;
  }

  /// An error about the text from `start` to here.
  SqlException error(String problem, int start) {
    return RegexpErrors.syntax(problem, pattern.substring(start, position));
  }

  SqlException errorToEnd(String problem, int start) {
    return RegexpErrors.syntax(problem, pattern.substring(start));
  }

  /// Reads a class in brackets, a named class or one literal character.
  CodePointSet readCharacters(boolean ignoreCase) {
    if (startsWith("[")) {
      return readBrackets(ignoreCase);
    }
    var named = readEscapedClass(ignoreCase);
    if (named != null) {
      return named;
    }
    int c = readLiteral();
    return range(c, c, ignoreCase);
  }

  static CodePointSet range(int first, int last, boolean ignoreCase) {
    var set = new CodePointSet();
    set.add(first, last);
    return adjust(set, ignoreCase, false);
  }

  private static CodePointSet adjust(CodePointSet set, boolean ignoreCase, boolean negated) {
    var folded = ignoreCase ? set.withAllCases() : set;
    return negated ? folded.complement() : folded;
  }

  private CodePointSet readBrackets(boolean ignoreCase) {
    int start = position++;
    boolean negated = accept("^");
    var set = new CodePointSet();
    do {
      var named = startsWith("[:") ? readPosixClass(ignoreCase) : readEscapedClass(ignoreCase);
      set.addAll(named != null ? named : readRange(start, ignoreCase));
    } while (!accept("]"));
    return negated ? set.complement() : set;
  }

  private CodePointSet readRange(int bracket, boolean ignoreCase) {
    int start = position;
    if (atEnd()) {
      throw errorToEnd("missing closing ]", bracket);
    }
    int first = readLiteral();
    int last = first;
    if (position + 1 < pattern.length() && !startsWith("-]") && accept("-")) {
      last = readLiteral();
      if (last < first) {
        throw error(INVALID_RANGE, start);
      }
    }
    return range(first, last, ignoreCase);
  }

  private @Nullable CodePointSet readPosixClass(boolean ignoreCase) {
    int start = position;
    position += "[:".length();
    boolean negated = accept("^");
    var name = readUntil(":]");
    if (name == null) {
      position = start;
      return null;
    }
    var set = NamedClasses.posix(name);
    if (set == null) {
      throw error(INVALID_RANGE, start);
    }
    return adjust(set, ignoreCase, negated);
  }

  private @Nullable CodePointSet readEscapedClass(boolean ignoreCase) {
    if (!startsWith("\\") || position + 1 == pattern.length()) {
      return null;
    }
    char letter = pattern.charAt(position + 1);
    if (letter == 'p' || letter == 'P') {
      return readUnicodeClass(ignoreCase, letter == 'P');
    }
    var set = NamedClasses.perl(letter);
    if (set == null) {
      return null;
    }
    position += 2;
    return adjust(set, ignoreCase, Character.isUpperCase(letter));
  }

  private CodePointSet readUnicodeClass(boolean ignoreCase, boolean negated) {
    int start = position;
    position += 2;
    var name = accept("{") ? readUntil("}") : atEnd() ? null : Character.toString(next());
    if (name == null) {
      throw errorToEnd(INVALID_RANGE, start);
    }
    boolean inverted = name.startsWith("^");
    var className = name.substring(inverted ? 1 : 0);
    var set = NamedClasses.unicode(className);
    if (set == null) {
      throw error(INVALID_RANGE, start);
    }
    return adjust(set, ignoreCase && NamedClasses.foldsCase(className), negated != inverted);
  }

  private int readLiteral() {
    int start = position;
    if (!accept("\\")) {
      return next();
    }
    if (atEnd()) {
      throw error("trailing backslash at end of expression", position);
    }
    int c = next();
    int value =
        switch (c) {
          case 'a' -> 7;
          case 'f' -> '\f';
          case 'n' -> '\n';
          case 'r' -> '\r';
          case 't' -> '\t';
          case 'v' -> 11;
          case 'x' -> accept("{") ? readBracedHex() : readHexPair();
          case '0' -> readOctal(0);
          // One digit alone would be a back reference.
          case '1', '2', '3', '4', '5', '6', '7' -> atOctalDigit() ? readOctal(c - '0') : -1;
          default -> c < 0x80 && !Character.isLetterOrDigit(c) ? c : -1;
        };
    if (value < 0) {
      throw error("invalid escape sequence", start);
    }
    return value;
  }

  private boolean atOctalDigit() {
    return !atEnd() && pattern.charAt(position) >= '0' && pattern.charAt(position) <= '7';
  }

  private int readOctal(int firstDigit) {
    int value = firstDigit;
    for (int digits = 1; digits < 3 && atOctalDigit(); digits++) {
      value = value * 8 + next() - '0';
    }
    return value;
  }

  /// Returns -1 for invalid digits.
  private int readHexPair() {
    int high = next();
    int low = next();
    return HexFormat.isHexDigit(high) && HexFormat.isHexDigit(low)
        ? HexFormat.fromHexDigit(high) * 16 + HexFormat.fromHexDigit(low)
        : -1;
  }

  /// Returns -1 for invalid digits.
  private int readBracedHex() {
    int value = 0;
    do {
      int digit = next();
      if (!HexFormat.isHexDigit(digit)) {
        return -1;
      }
      value = value * 16 + HexFormat.fromHexDigit(digit);
      if (value > Character.MAX_CODE_POINT) {
        return -1;
      }
    } while (!accept("}"));
    return value;
  }
}
