package dev.cairn.base.env;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// A small file of `key=value` lines, replaced atomically through a temporary file. Supports one
/// writer at a time.
public record LineFile(Disk disk, Path directory, String name) {
  private static final int BYTES_MAX = 64 << 20;

  /// The full path of the file.
  public Path path() {
    return directory.resolve(name);
  }

  /// Whether the file exists.
  public boolean exists() {
    return disk.exists(path());
  }

  /// Reads the entries, sorted by key. Empty if the file is missing.
  public SortedMap<String, String> read() throws IOException {
    var lines = new TreeMap<String, String>();
    if (!exists()) {
      return lines;
    }
    try (var file = disk.openForRead(path())) {
      var buffer = ByteBuffer.allocate((int) Math.min(BYTES_MAX, file.size()));
      file.read(buffer, 0);
      // An editor may add a byte order mark, and spaces around keys and values.
      var text = UTF_8.decode(buffer.flip()).toString().replaceFirst("^\uFEFF", "");
      for (var line : text.lines().toList()) {
        int equals = line.indexOf('=');
        if (equals > 0) {
          lines.put(line.substring(0, equals).strip(), line.substring(equals + 1).strip());
        }
      }
    }
    return lines;
  }

  /// Replaces all entries durably.
  public void write(Map<String, String> lines) throws IOException {
    var text = new StringBuilder();
    new TreeMap<>(lines).forEach((key, value) -> text.append(key + "=" + value + "\n"));
    var temporary = directory.resolve(name + ".new");
    try (var file = disk.openForWrite(temporary)) {
      file.truncate(0);
      file.write(UTF_8.encode(text.toString()), 0);
      file.sync();
    }
    disk.rename(temporary, path());
    disk.syncDirectory(directory);
  }

  /// Adds or overwrites the given entries and keeps the others.
  public void amend(Map<String, String> lines) throws IOException {
    var merged = read();
    merged.putAll(lines);
    write(merged);
  }
}
