package dev.cairn.pd.api.http;

import java.util.regex.Pattern;

/// Checks the labels of stores and members by upstream's syntax, so that labels are portable.
final class LabelSyntax {
  private static final Pattern KEY =
      Pattern.compile("[$]?[A-Za-z0-9]([-A-Za-z0-9_./]*[A-Za-z0-9])?");
  private static final Pattern VALUE =
      Pattern.compile("([A-Za-z0-9]([-A-Za-z0-9_./]*[A-Za-z0-9])?)?");

  private LabelSyntax() {}

  static void checkKey(String key) {
    check(KEY, "key", key);
  }

  static void checkValue(String value) {
    check(VALUE, "value", value);
  }

  private static void check(Pattern syntax, String part, String text) {
    if (!syntax.matcher(text).matches()) {
      throw new IllegalArgumentException(
          "invalid label %s '%s': use letters, digits and -_./, starting and ending with a letter or digit"
              .formatted(part, text));
    }
  }
}
