package dev.cairn.tools.transfer;

import java.io.IOException;
import java.io.Reader;
import java.nio.CharBuffer;

/// Gives a parser one line at a time, and limits a record of several lines to the size of one.
final class RecordText extends Reader {
  private final LineReader lines;
  private CharBuffer line;
  private long recordCharacters;

  RecordText(String first, LineReader lines) {
    this.lines = lines;
    this.line = CharBuffer.wrap(first + "\n");
  }

  void beginRecord() {
    recordCharacters = 0;
  }

  /// The number of the line that the parser has reached.
  long line() {
    return lines.number();
  }

  @Override
  public int read(char[] into, int offset, int length) throws IOException {
    if (!line.hasRemaining()) {
      var next = lines.next();
      if (next == null) {
        return -1;
      }
      line = CharBuffer.wrap(next + "\n");
    }
    int count = Math.min(length, line.remaining());
    recordCharacters += count;
    if (recordCharacters > LineReader.BYTES_MAX) {
      throw new IllegalArgumentException(
          "the record is longer than "
              + (LineReader.BYTES_MAX >> 20)
              + " MiB; a closing quote may be missing");
    }
    line.get(into, offset, count);
    return count;
  }

  @Override
  public void close() {}
}
