package dev.cairn.coprocessor.number;

/// White space around and within dates, times and intervals.
public final class Spaces {
  private Spaces() {}

  public static boolean isAscii(int c) {
    return c == ' ' || (c >= '\t' && c <= '\r');
  }

  /// Removes Unicode's white space, which differs from that of [String#strip], from both ends.
  public static String trim(String text) {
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

  public static boolean isUnicode(int c) {
    return isAscii(c) || c == 0x85 || Character.isSpaceChar(c);
  }
}
