package dev.cairn.coprocessor.time;

/// White space around and within dates, times and intervals.
final class Spaces {
  private Spaces() {}

  static boolean isAscii(char c) {
    return c == ' ' || (c >= '\t' && c <= '\r');
  }

  /// Removes Unicode's white space, which differs from that of [String#strip], from both ends.
  static String trim(String text) {
    int start = 0;
    int end = text.length();
    while (start < end && isUnicode(text.charAt(start))) {
      start++;
    }
    while (end > start && isUnicode(text.charAt(end - 1))) {
      end--;
    }
    return text.substring(start, end);
  }

  private static boolean isUnicode(char c) {
    return isAscii(c) || c == 0x85 || Character.isSpaceChar(c);
  }
}
