package dev.cairn.pd.api.http;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.function.Predicate;

/// A client's regular expression for names, in Go's syntax. It matches any part of a name.
final class NamePattern {
  private static final int LENGTH_MAX = 256;

  private NamePattern() {}

  /// Throws [IllegalArgumentException] if the expression is invalid. Counted repetitions are
  /// refused, because nested ones compile to a program of any size.
  static Predicate<String> compile(String expression) {
    if (expression.length() > LENGTH_MAX || expression.contains("{")) {
      throw new IllegalArgumentException(
          "a regular expression may have at most " + LENGTH_MAX + " characters, and no '{'");
    }
    try {
      var pattern = Pattern.compile(expression);
      return name -> pattern.matcher(name).find();
    } catch (PatternSyntaxException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }
}
