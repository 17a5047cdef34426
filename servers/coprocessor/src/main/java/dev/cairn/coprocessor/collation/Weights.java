package dev.cairn.coprocessor.collation;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntFunction;

/// The weights of a collation in which their length differs from character to character.
///
/// As in TiDB, a sort key ends at the first invalid byte, and two strings are equal if either has
/// an invalid byte before their first difference.
record Weights(IntFunction<byte[]> ofCharacter) {
  static final Weights UNICODE_CI = new Weights(CodePointTable.UNICODE_CI::get);
  static final Weights UNICODE_0900_AI_CI = new Weights(CodePointTable.UNICODE_0900_AI_CI::get);
  static final Weights GBK_CHINESE_CI = new Weights(CodePointTable.GBK_CHINESE_CI::get);
  static final Weights GB18030_CHINESE_CI = new Weights(CodePointTable.GB18030_CHINESE_CI::get);

  private static final byte[] NONE = {};
  private static final int END = -1;

  /// Compares the sort keys without building them.
  int compareKeys(byte[] a, int aEnd, byte[] b, int bEnd) {
    var left = new Cursor(a, aEnd);
    var right = new Cursor(b, bEnd);
    int first;
    int second;
    do {
      first = left.nextByte();
      second = right.nextByte();
    } while (first == second && first != END);
    return left.isInvalid || right.isInvalid ? 0 : first - second;
  }

  /// Compares character by character, with each weight as one number.
  int compareCharacters(byte[] a, int aEnd, byte[] b, int bEnd) {
    var left = new Cursor(a, aEnd);
    var right = new Cursor(b, bEnd);
    while (left.offset < aEnd && right.offset < bEnd) {
      if (!left.nextCharacter() || !right.nextCharacter()) {
        return 0;
      }
      int longer = left.weight.length - right.weight.length;
      int order = longer != 0 ? longer : Arrays.compareUnsigned(left.weight, right.weight);
      if (order != 0) {
        return order;
      }
    }
    return (aEnd - left.offset) - (bEnd - right.offset);
  }

  boolean areEqual(int a, int b) {
    return Arrays.equals(ofCharacter.apply(a), ofCharacter.apply(b));
  }

  long keyLength(byte[] text, int end) {
    long length = 0;
    for (var cursor = new Cursor(text, end); cursor.nextCharacter(); ) {
      length += cursor.weight.length;
    }
    return length;
  }

  byte[] key(byte[] text, int end) {
    var key = ByteBuffer.allocate(Math.toIntExact(keyLength(text, end)));
    for (var cursor = new Cursor(text, end); cursor.nextCharacter(); ) {
      key.put(cursor.weight);
    }
    return key.array();
  }

  private final class Cursor {
    private final byte[] text;
    private final int end;
    private int offset;
    private byte[] weight = NONE;
    private int bytesRead;
    private boolean isInvalid;

    Cursor(byte[] text, int end) {
      this.text = text;
      this.end = end;
    }

    boolean nextCharacter() {
      if (offset >= end) {
        return false;
      }
      int width = Utf8.widthAt(text, offset);
      isInvalid = width == 1 && text[offset] < 0;
      weight = ofCharacter.apply(Utf8.codePointAt(text, offset, width));
      bytesRead = 0;
      offset += width;
      return !isInvalid;
    }

    int nextByte() {
      while (bytesRead == weight.length) {
        if (!nextCharacter()) {
          return END;
        }
      }
      return weight[bytesRead++] & 0xFF;
    }
  }
}
