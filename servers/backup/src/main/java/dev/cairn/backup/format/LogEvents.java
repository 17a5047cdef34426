package dev.cairn.backup.format;

import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageException;
import java.util.HexFormat;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/// A directory of a log backup for changes that pass through no Region's Raft log. Each is a
/// [JsonFile], named after its unique timestamp in 16 hexadecimal digits.
///
/// @param <T> the content of a file
public record LogEvents<T extends Record>(String directory, Class<T> type) {
  public static final LogEvents<DefinitionsFile> DEFINITIONS =
      new LogEvents<>("log/definitions/", DefinitionsFile.class);
  public static final LogEvents<DestroyedRange> DESTROYED =
      new LogEvents<>("log/destroyed/", DestroyedRange.class);

  public static final LogEvents<LogBreak> BREAKS = new LogEvents<>("log/breaks/", LogBreak.class);

  public void write(ExternalStorage log, long ts, T event) {
    JsonFile.write(log, name(ts), event);
  }

  /// The timestamps of all events.
  public NavigableSet<Long> list(ExternalStorage log) {
    var found = new TreeSet<Long>(Long::compareUnsigned);
    for (var name : log.list(directory)) {
      var digits = name.substring(directory.length());
      if (digits.matches("[0-9a-f]{16}")) {
        found.add(HexFormat.fromHexDigitsToLong(digits));
      }
    }
    return found;
  }

  /// Throws [StorageException] if the file is missing or invalid.
  public T read(ExternalStorage log, long ts) {
    var event = JsonFile.read(log, name(ts), type);
    if (event == null) {
      throw new StorageException(name(ts) + " in " + log.location() + " is missing");
    }
    return event;
  }

  /// Returns empty if the file is missing or damaged.
  public Optional<T> readIfIntact(ExternalStorage log, long ts) {
    return Optional.ofNullable(JsonFile.readIfIntact(log, name(ts), type, _ -> {}));
  }

  public void delete(ExternalStorage log, long ts) {
    JsonFile.requireKnownFormat(log, name(ts), type);
    log.delete(name(ts));
  }

  public String name(long ts) {
    return directory + HexFormat.of().toHexDigits(ts);
  }
}
