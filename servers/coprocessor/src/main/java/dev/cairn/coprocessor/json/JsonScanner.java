package dev.cairn.coprocessor.json;

import java.util.BitSet;
import java.util.HexFormat;

/// Checks the syntax of JSON text (RFC 8259), without recursion. Like TiDB, it accepts invalid
/// UTF-8 and unpaired surrogates in strings.
public final class JsonScanner {
  /// TiDB treats deeper text as a syntax error.
  private static final int NESTING_MAX = 10_000;

  private final byte[] text;
  int position;

  JsonScanner(byte[] text) {
    this.text = text;
  }

  public static boolean isValid(byte[] text) {
    var scanner = new JsonScanner(text);
    return scanner.skipValue() && scanner.skipSpace() == text.length;
  }

  /// Moves past one value, and returns whether it is valid.
  boolean skipValue() {
    var isObject = new BitSet();
    int depth = 0;
    do {
      if (depth > 0 && isObject.get(depth) && !(skipString() && acceptToken(':'))) {
        return false;
      }
      skipSpace();
      int first = peek();
      if (accept('{') || accept('[')) {
        if (depth == NESTING_MAX) {
          return false;
        }
        if (!acceptToken(first == '{' ? '}' : ']')) {
          isObject.set(++depth, first == '{');
          continue;
        }
      } else if (!skipScalar()) {
        return false;
      }
      for (; depth > 0 && !acceptToken(','); depth--) {
        if (!acceptToken(isObject.get(depth) ? '}' : ']')) {
          return false;
        }
      }
    } while (depth > 0);
    return true;
  }

  boolean skipScalar() {
    return switch (peek()) {
      case '"' -> skipString();
      case 't' -> skipWord("true");
      case 'f' -> skipWord("false");
      case 'n' -> skipWord("null");
      default -> skipNumber();
    };
  }

  private boolean skipString() {
    if (!acceptToken('"')) {
      return false;
    }
    while (!accept('"')) {
      if (accept('\\')) {
        if (!skipEscape()) {
          return false;
        }
      } else if (peek() < ' ') {
        return false;
      } else {
        position++;
      }
    }
    return true;
  }

  private boolean skipEscape() {
    if (!accept('u')) {
      boolean isKnown = "\"\\/bfnrt".indexOf(peek()) >= 0;
      position++;
      return isKnown;
    }
    for (int i = 0; i < 4; i++, position++) {
      if (!HexFormat.isHexDigit(peek())) {
        return false;
      }
    }
    return true;
  }

  private boolean skipNumber() {
    accept('-');
    if (!(accept('0') || skipDigits()) || (accept('.') && !skipDigits())) {
      return false;
    }
    if (!accept('e') && !accept('E')) {
      return true;
    }
    if (!accept('+')) {
      accept('-');
    }
    return skipDigits();
  }

  private boolean skipDigits() {
    int start = position;
    while (peek() >= '0' && peek() <= '9') {
      position++;
    }
    return position > start;
  }

  private boolean skipWord(String word) {
    for (int i = 0; i < word.length(); i++) {
      if (!accept(word.charAt(i))) {
        return false;
      }
    }
    return true;
  }

  /// Returns the new position.
  int skipSpace() {
    while (peek() == ' ' || peek() == '\n' || peek() == '\r' || peek() == '\t') {
      position++;
    }
    return position;
  }

  /// Moves past white space, and past `token` if it comes next.
  boolean acceptToken(char token) {
    skipSpace();
    return accept(token);
  }

  private boolean accept(char expected) {
    if (peek() != expected) {
      return false;
    }
    position++;
    return true;
  }

  private int peek() {
    return position < text.length ? text[position] & 0xff : -1;
  }
}
