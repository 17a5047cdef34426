package dev.cairn.cli.terminal;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/// A command's standard streams. Thread-safe.
///
/// @param out results
/// @param err progress, warnings and errors
/// @param in standard input
/// @param bytes results that are not text; the same destination as `out`
public record Console(PrintWriter out, PrintWriter err, InputStream in, OutputStream bytes) {
  private static final String OUTPUT_FAILED = "cannot write to standard output";

  /// A console with empty input, on which each byte of a result appears as one character.
  public Console(PrintWriter out, PrintWriter err) {
    this(out, err, InputStream.nullInputStream(), new Latin1Stream(out));
  }

  /// The process's own standard streams, in UTF-8.
  @SuppressWarnings("SystemOut") // the one place that owns them
  public static Console system() {
    return new Console(
        new PrintWriter(System.out, true, StandardCharsets.UTF_8),
        new PrintWriter(System.err, true, StandardCharsets.UTF_8),
        System.in,
        // System.out would hide a failed write.
        new FileOutputStream(FileDescriptor.out));
  }

  /// Whether the process reads from and writes to a terminal.
  @SuppressWarnings("SystemConsoleNull") // since JDK 25 it is null again where there is no terminal
  public static boolean isTerminal() {
    var terminal = System.console();
    return terminal != null && terminal.isTerminal();
  }

  /// Prints one line of results.
  public void say(String line) {
    out.println(line);
    out.flush();
  }

  /// Prints one line of progress, a warning or an error.
  public void note(String line) {
    err.println(line);
    err.flush();
  }

  /// Prints a question, and returns the next line of input; empty at its end.
  public String ask(String question) {
    note(question);
    try {
      var answer = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8)).readLine();
      return answer == null ? "" : answer.strip();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read standard input", e);
    }
  }

  /// Writes a result unchanged.
  public void write(byte[] result) {
    try {
      bytes.write(result);
      bytes.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(OUTPUT_FAILED, e);
    }
  }

  /// Throws [CairnException] if text could not be written to `out`, as on a full disk.
  public void checkOutput() {
    if (out.checkError()) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, OUTPUT_FAILED);
    }
  }

  private static final class Latin1Stream extends OutputStream {
    private final PrintWriter out;

    Latin1Stream(PrintWriter out) {
      this.out = out;
    }

    @Override
    public void write(int b) {
      out.write(b & 0xff);
    }

    @Override
    public void write(byte[] source, int offset, int length) {
      out.write(new String(source, offset, length, StandardCharsets.ISO_8859_1));
    }
  }
}
