package dev.cairn.engine.rocks;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.SstReader;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;

/// The SST files of one column family, by age. RocksDB numbers files in ascending order, and a
/// file's keys were all reported to [dev.cairn.engine.Engine#onPut] before it got its number.
///
/// Not thread-safe. Calls may block on the disk.
public final class TableFiles {
  private static final Pattern NAME = Pattern.compile("(\\d+)\\.sst$");

  private final RocksEngine engine;
  private final Path directory;
  private final ColumnFamily family;
  private final ColumnFamilyHandle handle;
  private final RocksEventListener events;
  private long newestListed = -1;

  TableFiles(RocksEngine engine, Path directory, ColumnFamily family, RocksEventListener events) {
    this.engine = engine;
    this.directory = directory;
    this.family = family;
    this.handle = engine.handle(family);
    this.events = events;
  }

  /// Returns 0 for a path that is not that of an SST file.
  static long numberOf(String path) {
    var name = NAME.matcher(path);
    return name.find() ? Long.parseLong(name.group(1)) : 0;
  }

  /// Keys that are put after this call will only ever be in files with higher numbers.
  public long newestNumber() {
    if (newestListed < 0) {
      newestListed = liveNumbers().max().orElse(0);
    }
    return Math.max(newestListed, events.newestFile(family));
  }

  /// Reads the files with a number above `number`, one after another, so the keys are not in order
  /// and may have been deleted since. Compactions free no space until the reader is closed.
  ///
  /// @return null if the files changed during the call, which may then be repeated
  public @Nullable SstReader readNewerThan(long number) {
    long version = version();
    var pin = engine.cursor(family, KeyRange.ALL);
    long[] numbers = liveNumbers().filter(each -> each > number).toArray();
    if (version != version()) {
      pin.close();
      return null;
    }
    return new Reader(pin, numbers);
  }

  private LongStream liveNumbers() {
    return engine.db().getColumnFamilyMetaData(handle).levels().stream()
        .flatMap(level -> level.files().stream())
        .map(SstFileMetaData::fileName)
        .mapToLong(TableFiles::numberOf);
  }

  private long version() {
    try {
      return engine.db().getLongProperty(handle, "rocksdb.current-super-version-number");
    } catch (RocksDBException e) {
      throw engine.errors().of("list the files", e);
    }
  }

  private final class Reader implements SstReader {
    /// RocksDB deletes no file that an open cursor could read.
    private final Cursor pin;

    private final long[] numbers;
    private int opened;
    private @Nullable SstReader file;

    Reader(Cursor pin, long[] numbers) {
      this.pin = pin;
      this.numbers = numbers;
    }

    @Override
    public boolean next() {
      while (file == null || !file.next()) {
        closeFile();
        if (opened == numbers.length) {
          return false;
        }
        file =
            engine.sstReader(
                directory.resolve(String.format(Locale.ROOT, "%06d.sst", numbers[opened++])));
      }
      return true;
    }

    @Override
    public byte[] key() {
      return Objects.requireNonNull(file).key();
    }

    @Override
    public byte[] value() {
      return Objects.requireNonNull(file).value();
    }

    private void closeFile() {
      if (file != null) {
        file.close();
        file = null;
      }
    }

    @Override
    public void close() {
      closeFile();
      pin.close();
    }
  }
}
