package dev.cairn.coprocessor.collation;

import dev.cairn.coprocessor.context.EvalContext;
import java.util.Arrays;

/// A compiled pattern of LIKE. Trailing spaces count in every collation. A match takes at most the
/// product of the two lengths in steps, since only the last `%` is ever retried.

public final class LikePattern {
  private static final int ANY_SEQUENCE = -1;
  private static final int ANY_CHARACTER = -2;

  private final Unit unit;
  private final Collation collation;

  /// Wildcards, and the units that the text must have.
  private final int[] tokens;

  /// What is compared.
  private enum Unit {
    BYTE,
    CODE_POINT;

    int widthAt(byte[] text, int offset) {
      return this == BYTE ? 1 : Utf8.widthAt(text, offset);
    }

    int characterAt(byte[] text, int offset, int width) {
      return this == BYTE ? text[offset] & 0xFF : Utf8.codePointAt(text, offset, width);
    }
  }

  /// @param escape the character that makes the next one literal
  public LikePattern(byte[] pattern, int escape, Collation collation) {
    this.collation = collation;
    this.unit =
        switch (collation) {
          // In gb18030_bin, TiDB matches the bytes of UTF-8.
          case BINARY, GB18030_BIN -> Unit.BYTE;
          case UNPADDED_BIN, PADDED_BIN, GBK_BIN ->
              matchesAsBytes(pattern) ? Unit.BYTE : Unit.CODE_POINT;
          case GENERAL_CI, UNICODE_CI, UNICODE_0900_AI_CI, GBK_CHINESE_CI, GB18030_CHINESE_CI ->
              Unit.CODE_POINT;
        };
    this.tokens = parse(pattern, escape, unit);
  }

  /// An ASCII byte is never part of another character, so only `_` needs characters decoded.
  private static boolean matchesAsBytes(byte[] pattern) {
    for (byte b : pattern) {
      if (b < 0 || b == '_') {
        return false;
      }
    }
    return true;
  }

  private static int[] parse(byte[] pattern, int escape, Unit unit) {
    var tokens = new int[pattern.length];
    int count = 0;
    boolean escaped = false;
    for (int offset = 0; offset < pattern.length; ) {
      int width = unit.widthAt(pattern, offset);
      int character = unit.characterAt(pattern, offset, width);
      offset += width;
      if (escaped || (character == escape && offset == pattern.length)) {
        tokens[count++] = character;
        escaped = false;
      } else if (character == escape) {
        escaped = true;
      } else {
        tokens[count++] =
            switch (character) {
              case '%' -> ANY_SEQUENCE;
              case '_' -> ANY_CHARACTER;
              default -> character;
            };
      }
    }
    return Arrays.copyOf(tokens, count);
  }

  public boolean matches(byte[] text, EvalContext context) {
    int token = 0;
    int offset = 0;
    int retryToken = -1;
    int retryOffset = 0;
    while (offset < text.length) {
      if (token < tokens.length && tokens[token] == ANY_SEQUENCE) {
        if (++token == tokens.length) {
          return true;
        }
        retryToken = token;
        retryOffset = nextCandidate(text, offset, tokens[token]);
        offset = retryOffset;
        continue;
      }
      int width = unit.widthAt(text, offset);
      if (token < tokens.length && accepts(tokens[token], text, offset, width)) {
        token++;
        offset += width;
      } else if (retryToken < 0) {
        return false;
      } else {
        context.countWork(token - retryToken);
        token = retryToken;
        retryOffset += unit.widthAt(text, retryOffset);
        retryOffset = nextCandidate(text, retryOffset, tokens[token]);
        offset = retryOffset;
      }
    }
    while (token < tokens.length && tokens[token] == ANY_SEQUENCE) {
      token++;
    }
    return token == tokens.length;
  }

  private boolean accepts(int token, byte[] text, int offset, int width) {
    int character = unit.characterAt(text, offset, width);
    return token == ANY_CHARACTER || token == character || collation.areAlike(token, character);
  }

  /// Skips, where that is cheap, the offsets at which `token` cannot match.
  private int nextCandidate(byte[] text, int from, int token) {
    int offset = from;
    if (unit == Unit.BYTE && token >= 0) {
      while (offset < text.length && text[offset] != (byte) token) {
        offset++;
      }
    }
    return offset;
  }
}
