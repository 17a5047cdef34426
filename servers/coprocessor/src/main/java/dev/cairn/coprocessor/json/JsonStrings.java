package dev.cairn.coprocessor.json;

import dev.cairn.coprocessor.collation.Utf8;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/// Resolves the escape sequences of JSON strings. TiDB has two sets of rules for unpaired
/// surrogates: a document replaces them, while `JSON_UNQUOTE` and paths mostly refuse them.
public final class JsonStrings {
  /// The length of a backslash, `u` and four hexadecimal digits.
  private static final int UNICODE_ESCAPE_BYTES = 6;

  private JsonStrings() {}

  public static boolean isQuoted(byte[] text) {
    return text.length >= 2 && text[0] == '"' && text[text.length - 1] == '"';
  }

  /// The content of `text` if it is in double quotes; else `text`.
  public static byte[] unquote(byte[] text) {
    return isQuoted(text) ? unescape(Arrays.copyOfRange(text, 1, text.length - 1), true) : text;
  }

  /// The value of a string in a document, given the text between its quotes.
  static byte[] decode(byte[] content) {
    return unescape(Utf8.repair(content), false);
  }

  private static byte[] unescape(byte[] content, boolean isStrict) {
    var out = new ByteArrayOutputStream(content.length);
    int copied = 0;
    for (int i = 0; i < content.length; ) {
      if (content[i] == '\\') {
        out.write(content, copied, i - copied);
        i += writeEscape(content, i, isStrict, out);
        copied = i;
      } else {
        i++;
      }
    }
    out.write(content, copied, content.length - copied);
    return out.toByteArray();
  }

  /// Returns the length of the escape sequence.
  private static int writeEscape(
      byte[] content, int start, boolean isStrict, ByteArrayOutputStream out) {
    if (start + 1 == content.length) {
      throw JsonErrors.other("Missing a closing quotation mark in string");
    }
    byte letter = content[start + 1];
    if (letter == 'u') {
      return writeUnicode(content, start, isStrict, out);
    }
    int control = "bfnrt".indexOf(letter);
    out.write(control < 0 ? letter : "\b\f\n\r\t".charAt(control));
    return 2;
  }

  private static int writeUnicode(
      byte[] content, int start, boolean isStrict, ByteArrayOutputStream out) {
    int first = codeUnit(content, start);
    int character = first;
    int length = UNICODE_ESCAPE_BYTES;
    if (first < 0 || Character.isSurrogate((char) first)) {
      int second = codeUnit(content, start + UNICODE_ESCAPE_BYTES);
      if (first < 0 || (isStrict && second < 0)) {
        int shown = Math.min(4, content.length - start - 2);
        throw JsonErrors.other(
            "Invalid unicode: " + new String(content, start + 2, shown, StandardCharsets.UTF_8));
      }
      boolean isPair = Character.isSurrogatePair((char) first, (char) second);
      character = isPair ? Character.toCodePoint((char) first, (char) second) : Utf8.REPLACEMENT;
      length *= isPair || isStrict ? 2 : 1;
    }
    out.writeBytes(Character.toString(character).getBytes(StandardCharsets.UTF_8));
    return length;
  }

  /// The value of the Unicode escape at `start`, or -1 if there is none.
  private static int codeUnit(byte[] content, int start) {
    int end = start + UNICODE_ESCAPE_BYTES;
    if (end > content.length || content[start] != '\\' || content[start + 1] != 'u') {
      return -1;
    }
    var digits = new String(content, start + 2, 4, StandardCharsets.ISO_8859_1);
    return digits.chars().allMatch(HexFormat::isHexDigit) ? HexFormat.fromHexDigits(digits) : -1;
  }
}
