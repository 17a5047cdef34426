package dev.cairn.cli.terminal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Restores arguments that the JVM could not decode. It replaces each byte that is invalid in the
/// locale with U+FFFD, so that under `LANG=C` different keys would become the same key.
public final class Arguments {
  private static final char REPLACEMENT = '\ufffd';

  private Arguments() {}

  /// The process's arguments, with damaged ones decoded again as UTF-8. Throws
  /// [IllegalArgumentException] if one is not UTF-8, or the system does not provide its bytes.
  public static String[] restore(String[] args) {
    var restored = args.clone();
    for (int i = 0; i < args.length; i++) {
      if (args[i].indexOf(REPLACEMENT) >= 0) {
        try {
          restored[i] = UTF_8.newDecoder().decode(bytesFromEnd(args.length - i)).toString();
        } catch (IOException e) {
          throw new IllegalArgumentException(
              "argument %d cannot be read as UTF-8 text; in a key or value, write bytes as \\xHH or use --hex"
                  .formatted(i + 1),
              e);
        }
      }
    }
    return restored;
  }

  /// Counts from the end, because the JVM's own arguments come first.
  private static ByteBuffer bytesFromEnd(int position) throws IOException {
    var line = Files.readString(Path.of("/proc/self/cmdline"), ISO_8859_1);
    // Each argument ends with a NUL, so the last element is not an argument.
    var all = List.of(line.split("\0", -1));
    int index = all.size() - 1 - position;
    if (index < 0 || all.get(index).chars().allMatch(c -> c < 0x80)) {
      throw new IOException("the argument is not on the process's command line");
    }
    return ByteBuffer.wrap(all.get(index).getBytes(ISO_8859_1));
  }
}
