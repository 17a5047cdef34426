package dev.cairn.coprocessor.function.regexp;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.cairn.coprocessor.collation.Utf8;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Compiles the patterns of one call, and keeps the last, which is usually that of the next row
/// too.
final class PatternCache {
  private final boolean collationIgnoresCase;
  private @Nullable Pattern compiled;
  private byte[] source = {};
  private byte[] sourceMatchType = {};

  PatternCache(boolean collationIgnoresCase) {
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
    var flags = flags(matchType);
    int valid = Utf8.validLength(pattern);
    if (valid < pattern.length) {
      throw RegexpErrors.syntax(
          "invalid UTF-8", new String(pattern, valid, pattern.length - valid, UTF_8));
    }
    var translated = PatternTranslator.translate(flags + new String(pattern, UTF_8));
    try {
      return Pattern.compile(translated);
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
