package dev.cairn.coprocessor.json;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.TreeMap;

/// Converts JSON text to a binary value.
public final class JsonParser {
  private static final int INTEGER_CHARACTERS_MAX = 20;
  private static final int BYTES_PER_VALUE = 96;

  private final byte[] text;
  private final JsonScanner scanner;

  private JsonParser(byte[] text) {
    this.text = text;
    this.scanner = new JsonScanner(text);
  }

  /// Raises TiDB's error if the text is invalid or has too many levels.
  public static JsonValue parse(byte[] text) {
    if (text.length == 0) {
      throw JsonErrors.invalidText("The document is empty");
    }
    if (!JsonScanner.isValid(text)) {
      throw JsonErrors.invalidSyntax();
    }
    return new JsonParser(text).value(0);
  }

  /// About how much memory [#parse] needs, which for a list of digits is many times the text.
  public static long estimateMemory(byte[] text) {
    long bytes = text.length;
    for (byte character : text) {
      bytes += character == ',' ? BYTES_PER_VALUE : 0;
    }
    return bytes;
  }

  private JsonValue value(int depth) {
    if (depth > JsonValues.DEPTH_MAX) {
      throw JsonErrors.tooDeep();
    }
    if (scanner.acceptToken('{')) {
      return object(depth);
    }
    if (scanner.acceptToken('[')) {
      return array(depth);
    }
    int start = scanner.position;
    return switch (text[start]) {
      case '"' -> JsonValues.ofString(string());
      case 't', 'f', 'n' -> literal();
      default -> number();
    };
  }

  private JsonValue array(int depth) {
    var elements = new ArrayList<JsonValue>();
    while (!scanner.acceptToken(']')) {
      elements.add(value(depth + 1));
      scanner.acceptToken(',');
    }
    return JsonValues.ofArray(elements);
  }

  /// The last member with a key wins. The others are not converted, so they raise no errors.
  private JsonValue object(int depth) {
    var positions = new TreeMap<byte[], Integer>(Arrays::compareUnsigned);
    while (!scanner.acceptToken('}')) {
      var key = string();
      scanner.acceptToken(':');
      positions.put(key, scanner.position);
      scanner.skipValue();
      scanner.acceptToken(',');
    }
    int end = scanner.position;
    var members = JsonValue.noMembers();
    for (var member : positions.entrySet()) {
      scanner.position = member.getValue();
      members.put(member.getKey(), value(depth + 1));
    }
    scanner.position = end;
    return JsonValues.ofObject(members);
  }

  private byte[] string() {
    int start = skipScalar();
    return JsonStrings.decode(Arrays.copyOfRange(text, start + 1, scanner.position - 1));
  }

  private JsonValue literal() {
    byte first = text[skipScalar()];
    return first == 'n' ? JsonValues.ofNull() : JsonValues.of(first == 't');
  }

  /// A number is an integer if it is written as one and fits 64 bits.
  private JsonValue number() {
    int start = skipScalar();
    var number = new String(text, start, scanner.position - start, StandardCharsets.US_ASCII);
    if (number.length() <= INTEGER_CHARACTERS_MAX && number.chars().allMatch(JsonParser::isWhole)) {
      var integer = new BigInteger(number);
      if (integer.bitLength() < Long.SIZE) {
        return JsonValues.of(integer.longValue());
      }
      if (integer.bitLength() == Long.SIZE && integer.signum() > 0) {
        return JsonValues.ofUnsigned(integer.longValue());
      }
    }
    double value = Double.parseDouble(number);
    if (Double.isInfinite(value)) {
      throw JsonErrors.invalidText(
          "strconv.ParseFloat: parsing \"" + number + "\": value out of range");
    }
    return JsonValues.of(value);
  }

  private static boolean isWhole(int character) {
    return character != '.' && character != 'e' && character != 'E';
  }

  /// Returns where the scalar starts.
  private int skipScalar() {
    int start = scanner.position;
    scanner.skipScalar();
    return start;
  }
}
