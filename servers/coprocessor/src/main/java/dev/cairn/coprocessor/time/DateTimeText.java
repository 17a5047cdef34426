package dev.cairn.coprocessor.time;

import dev.cairn.coprocessor.number.Spaces;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// The parts of a date in text: fields between punctuation, then an optional fraction after a point
/// and an optional offset from UTC.
///
/// @param fields none if the text is not a date; the last character of the last may be any
/// @param fraction digits, or empty
/// @param offset `Z`, `+HH`, `+HHMM` or `+HH:MM` with either sign, or empty
/// @param hasExtraText whether other characters follow the fraction
record DateTimeText(List<String> fields, String fraction, String offset, boolean hasExtraText) {
  private static final Pattern OFFSET = Pattern.compile("(?:Z|[+-]\\d\\d(?::?\\d\\d)?)\\z");
  private static final int OFFSET_CHARS_MAX = 6;

  /// Any more fields than six are ignored alike.
  private static final int FIELDS_MAX = 7;

  static DateTimeText split(String text) {
    var offset = offset(text);
    int offsetStart = offsetStart(text, offset);
    var rest = offsetStart > 0 ? beforePunctuation(text, offsetStart) : text;
    var fraction = "";
    boolean hasExtraText = false;
    int point = fractionPoint(rest);
    if (point > 0) {
      int end = Digits.end(rest, point + 1);
      fraction = rest.substring(point + 1, end);
      hasExtraText = end < rest.length();
      rest = beforePunctuation(rest, point);
    }
    var fields = fields(rest);
    offset = offsetStart > 0 ? offset : "";
    // Before the seconds, what looks like a fraction or an offset is more fields.
    if (!fraction.isEmpty() && !isComplete(fields)) {
      fields.add(fraction);
      fraction = "";
    }
    if ((offset.length() == 3 || offset.length() == 6) && !isComplete(fields)) {
      fields.add(offset.substring(1, 3));
      if (offset.length() == 6) {
        fields.add(offset.substring(4));
      }
      offset = "";
    }
    return new DateTimeText(fields, fraction, offset, hasExtraText);
  }

  private static boolean isComplete(List<String> fields) {
    return fields.size() > 5 || (fields.size() == 1 && fields.getFirst().length() > 4);
  }

  private static String offset(String text) {
    var matcher = OFFSET.matcher(text);
    return matcher.find(Math.max(0, text.length() - OFFSET_CHARS_MAX)) ? matcher.group() : "";
  }

  /// Where the offset starts, with any `Z` before it, or -1.
  private static int offsetStart(String text, String offset) {
    if (offset.isEmpty()) {
      return -1;
    }
    int z = text.lastIndexOf('Z');
    return z >= 0 ? z : text.length() - offset.length();
  }

  /// The position of the last punctuation before the offset, signs aside, if it is a point; or -1.
  static int fractionPoint(String text) {
    int offsetStart = offsetStart(text, offset(text));
    for (int i = (offsetStart < 0 ? text.length() : offsetStart) - 1; i >= 0; i--) {
      char c = text.charAt(i);
      if (isPunctuation(c) && c != '+' && c != '-') {
        return c == '.' ? i : -1;
      }
    }
    return -1;
  }

  private static String beforePunctuation(String text, int position) {
    int end = position;
    while (end > 0 && isPunctuation(text.charAt(end - 1))) {
      end--;
    }
    return text.substring(0, end);
  }

  static List<String> fields(String untrimmed) {
    var text = Spaces.trim(untrimmed);
    var fields = new ArrayList<String>(FIELDS_MAX);
    int start = 0;
    int end = Digits.end(text, 0);
    if (end == 0) {
      return fields;
    }
    // The last byte belongs to the last field, whatever it is.
    int last = text.length() - (text.charAt(text.length() - 1) < 0x80 ? 1 : 0);
    while (end < last && fields.size() < FIELDS_MAX) {
      int next = end;
      while (next < text.length() && isSeparator(text.charAt(next), fields.size())) {
        next++;
      }
      if (next == end) {
        return new ArrayList<>();
      }
      fields.add(text.substring(start, end));
      start = next;
      end = Digits.end(text, next);
    }
    fields.add(text.substring(start));
    return fields;
  }

  /// Whether `c` may follow the field with this index.
  private static boolean isSeparator(char c, int field) {
    return isPunctuation(c)
        || (field == 2 && (c == 'T' || Spaces.isAscii(c)))
        || (field > 4 && !Digits.isDigit(c));
  }

  private static boolean isPunctuation(char c) {
    return c > ' ' && c < 0x7f && !Character.isLetterOrDigit(c);
  }
}
