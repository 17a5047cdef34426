package dev.cairn.cluster.ssh;

import dev.cairn.tools.io.ErrorLine;
import java.util.regex.Pattern;

/// Makes text from a host safe to print.
final class HostText {
  /// Control characters other than tab, line separators, and marks that reorder text.
  private static final Pattern UNPRINTABLE =
      Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}&&[^\\t]]");

  private HostText() {}

  /// Shows the characters that a terminal would obey as their codes.
  static String escape(String text) {
    return UNPRINTABLE
        .matcher(text)
        .replaceAll(found -> "\\\\u%04x".formatted((int) found.group().charAt(0)));
  }

  /// Joins the lines of an error, and escapes them.
  static String line(String text) {
    return escape(ErrorLine.joinLines(text));
  }
}
