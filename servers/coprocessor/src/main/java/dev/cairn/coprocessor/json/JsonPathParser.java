package dev.cairn.coprocessor.json;

import dev.cairn.coprocessor.collation.Utf8;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.json.JsonPath.AllElements;
import dev.cairn.coprocessor.json.JsonPath.Descendants;
import dev.cairn.coprocessor.json.JsonPath.Element;
import dev.cairn.coprocessor.json.JsonPath.Leg;
import dev.cairn.coprocessor.json.JsonPath.Member;
import dev.cairn.coprocessor.json.JsonPath.Range;
import dev.cairn.coprocessor.number.Spaces;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;

/// Parses a path. An error names the same character position as TiDB's.
///
/// ```
/// path  = '$' leg*                       the last leg is not '**'
/// leg   = '.' ('*' | identifier | string)
///       | '[' ('*' | index | index ' to ' index) ']'
///       | '**'
/// index = digits | 'last' ['-' digits]
/// ```
final class JsonPathParser {
  private static final int LEGS_MAX = 1024;
  private static final long INDEX_MAX = 0xffff_ffffL;
  private static final int END = -1;

  private final String text;
  private int position;
  private boolean isMultiple;

  JsonPathParser(byte[] text) {
    this.text = new String(Utf8.repair(text), StandardCharsets.UTF_8);
  }

  JsonPath parse() {
    skipSpace();
    if (next() != '$') {
      throw JsonErrors.invalidPath(1);
    }
    var legs = new ArrayList<Leg>();
    for (skipSpace(); peek() != END; skipSpace()) {
      if (legs.size() == LEGS_MAX) {
        throw RequestException.limitExceeded("JSON path has more than " + LEGS_MAX + " legs");
      }
      legs.add(leg());
    }
    check(legs.isEmpty() || !(legs.getLast() instanceof Descendants));
    return new JsonPath(legs, isMultiple);
  }

  private Leg leg() {
    if (accept('.')) {
      return member();
    }
    if (accept('[')) {
      var leg = elements();
      skipSpace();
      check(next() == ']');
      return leg;
    }
    check(accept('*') && next() == '*' && peek() != '*');
    isMultiple = true;
    return new Descendants();
  }

  private Leg member() {
    skipSpace();
    if (accept('*')) {
      isMultiple = true;
      return new Member(new byte[] {'*'});
    }
    int start = position;
    if (accept('"')) {
      while (!accept('"')) {
        check(peek() != END);
        position += peek() == '\\' ? 2 : 1;
      }
      return new Member(unquote(text.substring(start, position)));
    }
    while (peek() != END && !Spaces.isUnicode(peek()) && ".[*".indexOf(peek()) < 0) {
      position++;
    }
    var name = unquote('"' + text.substring(start, position) + '"');
    check(isIdentifier(name));
    return new Member(name);
  }

  private byte[] unquote(String quoted) {
    var bytes = quoted.getBytes(StandardCharsets.UTF_8);
    check(JsonScanner.isValid(bytes));
    try {
      return JsonStrings.unquote(bytes);
    } catch (SqlException _) {
      throw error();
    }
  }

  /// TiDB judges each byte as a Latin-1 character, so most non-ASCII names need quotes.
  private static boolean isIdentifier(byte[] name) {
    for (int i = 0; i < name.length; i++) {
      int c = name[i] & 0xff;
      if (!(Character.isLetter(c) || c == '$' || c == '_' || (i > 0 && isDigit(c)))) {
        return false;
      }
    }
    return name.length > 0;
  }

  private Leg elements() {
    skipSpace();
    if (accept('*')) {
      isMultiple = true;
      return new AllElements();
    }
    long first = index();
    if (!(skipSpace() && acceptWord("to") && skipSpace())) {
      return new Element(first);
    }
    long last = index();
    check(first <= last || (first < 0) != (last < 0));
    isMultiple = true;
    return new Range(first, last);
  }

  /// `last` consumes the space after it, so TiDB refuses `[last to last]` but not `[last-0 to 1]`.
  private long index() {
    int start = position;
    if (!acceptWord("last")) {
      return number(start);
    }
    skipSpace();
    if (!accept('-')) {
      return -1;
    }
    skipSpace();
    return -1 - number(start);
  }

  private long number(int errorPosition) {
    int start = position;
    long value = 0;
    while (isDigit(peek()) && value <= INDEX_MAX) {
      value = value * 10 + (next() - '0');
    }
    if (position == start || value > INDEX_MAX || peek() == END) {
      position = errorPosition;
      throw error();
    }
    return value;
  }

  /// A word at the very end of the text does not count.
  private boolean acceptWord(String word) {
    boolean found = text.startsWith(word, position) && position + word.length() < text.length();
    position += found ? word.length() : 0;
    return found;
  }

  /// Returns whether there was any.
  private boolean skipSpace() {
    int start = position;
    while (Spaces.isUnicode(peek())) {
      position++;
    }
    return position > start;
  }

  private static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  private boolean accept(char expected) {
    boolean found = peek() == expected;
    position += found ? 1 : 0;
    return found;
  }

  private int next() {
    int c = peek();
    position += c == END ? 0 : 1;
    return c;
  }

  private int peek() {
    return position < text.length() ? text.charAt(position) : END;
  }

  private void check(boolean condition) {
    if (!condition) {
      throw error();
    }
  }

  private SqlException error() {
    int inside = Math.min(position, text.length());
    return JsonErrors.invalidPath(text.codePointCount(0, inside) + position - inside);
  }
}
