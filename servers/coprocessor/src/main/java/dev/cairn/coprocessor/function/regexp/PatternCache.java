package dev.cairn.coprocessor.function.regexp;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.cairn.coprocessor.collation.Utf8;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.context.Reservation;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Compiles the patterns of one call, and keeps the last, which is usually that of the next row
/// too.
final class PatternCache {
  /// Of an instruction of RE2/J, with its share of a matcher's state.
  private static final long INSTRUCTION_BYTES = 160;

  /// Of a character of a pattern, while it is translated and parsed.
  private static final long CHARACTER_BYTES = 8;

  private final boolean collationIgnoresCase;
  private final Reservation reserved;
  private @Nullable Pattern compiled;
  private byte[] source = {};
  private byte[] sourceMatchType = {};

  PatternCache(boolean collationIgnoresCase, MemoryBudget memory) {
    this.reserved = new Reservation(memory);
    this.collationIgnoresCase = collationIgnoresCase;
  }

  /// @param matchType MySQL's letters `c`, `i`, `m` and `s`
  Pattern get(byte[] pattern, byte[] matchType) {
    if (compiled == null
        || !Arrays.equals(source, pattern)
        || !Arrays.equals(sourceMatchType, matchType)) {
      compiled = compile(pattern, matchType);
      source = pattern;
      sourceMatchType = matchType;
    }
    return compiled;
  }

  private Pattern compile(byte[] pattern, byte[] matchType) {
    if (pattern.length == 0) {
      throw RegexpErrors.of("Empty pattern is invalid");
    }
    reserved.ensure(CHARACTER_BYTES * pattern.length);
    var flags = flags(matchType);
    int valid = Utf8.validLength(pattern);
    if (valid < pattern.length) {
      throw RegexpErrors.syntax(
          "invalid UTF-8", new String(pattern, valid, pattern.length - valid, UTF_8));
    }
    var translated = PatternTranslator.translate(flags + new String(pattern, UTF_8));
    long textBytes = CHARACTER_BYTES * translated.length();
    reserved.ensure(textBytes);
    try {
      var program = Pattern.compile(translated);
      reserved.ensure(textBytes + INSTRUCTION_BYTES * program.programSize());
      return program;
    } catch (PatternSyntaxException e) {
      throw RegexpErrors.syntax(e.getDescription(), new String(pattern, UTF_8));
    }
  }

  private String flags(byte[] matchType) {
    boolean ignoreCase = collationIgnoresCase;
    boolean multiline = false;
    boolean dotAll = false;
    for (byte letter : matchType) {
      switch (letter) {
        case 'c' -> ignoreCase = false;
        case 'i' -> ignoreCase = true;
        case 'm' -> multiline = true;
        case 's' -> dotAll = true;
        default -> throw RegexpErrors.of("Invalid match type");
      }
    }
    var letters = (ignoreCase ? "i" : "") + (multiline ? "m" : "") + (dotAll ? "s" : "");
    return letters.isEmpty() ? "" : "(?" + letters + ")";
  }
}
