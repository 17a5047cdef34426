package dev.cairn.gateway.mapping;

import com.google.common.base.CharMatcher;
import java.nio.charset.StandardCharsets;

/// Reads a payload as UTF-8 text.
final class PayloadText {
  private static final char BYTE_ORDER_MARK = 0xFEFF;
  private static final char REPLACEMENT = 0xFFFD;

  /// Line ends, the padding of a C buffer, and the end-of-file mark of DOS.
  private static final CharMatcher PADDING = CharMatcher.anyOf("\r\n\0\032");

  private PayloadText() {}

  /// Without a byte order mark and padding. Invalid bytes are replaced, for [#checked] to find.
  static String of(byte[] payload) {
    var text = new String(payload, StandardCharsets.UTF_8);
    return PADDING.trimFrom(CharMatcher.is(BYTE_ORDER_MARK).trimLeadingFrom(text));
  }

  /// Returns `field`, a part of such a text, unless it had invalid bytes.
  static String checked(String field, String selector) {
    if (field.indexOf(REPLACEMENT) >= 0 || field.indexOf(0) >= 0) {
      throw new BadFieldException("'" + selector + "' is not UTF-8 text");
    }
    return field;
  }
}
