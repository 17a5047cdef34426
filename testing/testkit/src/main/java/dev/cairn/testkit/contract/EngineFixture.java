package dev.cairn.testkit.contract;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Engine;
import dev.cairn.engine.Reads;
import dev.cairn.engine.SstWriter;
import dev.cairn.engine.WriteBatch;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// The lifecycle of the engine under test, and helper methods for the contract tests.
abstract class EngineFixture {
  static final byte[] NO_BYTES = {};

  /// What [#texts] returns for an absent value.
  static final String MISSING = "(missing)";

  @TempDir
  @SuppressWarnings("NullAway.Init")
  protected Path directory;

  /// The engine under test, initially empty.
  @SuppressWarnings("NullAway.Init")
  protected Engine engine;

  /// Opens a new engine, optionally with a WAL. Its files, if any, go in `home`, which does not
  /// exist yet.
  protected abstract Engine open(Path home, boolean withWal);

  /// Closes the engine and opens it again.
  protected abstract Engine restart(Engine running);

  /// Simulates a crash of `running`, which becomes unusable, and opens what survives.
  protected abstract Engine crash(Engine running);

  @BeforeEach
  final void openEngine() {
    engine = open(directory.resolve("engine"), false);
  }

  @AfterEach
  final void closeEngine() {
    engine.close();
  }

  final void put(ColumnFamily family, String key, String value) {
    write(batch -> batch.put(family, bytes(key), bytes(value)));
  }

  /// Puts each key with the value `value of KEY`.
  final void putAll(ColumnFamily family, String... keys) {
    write(batch -> {
      for (String key : keys) {
        batch.put(family, bytes(key), bytes("value of " + key));
      }
    });
  }

  final void write(Consumer<WriteBatch> changes) {
    write(engine, changes);
  }

  static void write(Engine engine, Consumer<WriteBatch> changes) {
    try (WriteBatch batch = engine.batch()) {
      changes.accept(batch);
      engine.write(batch);
    }
  }

  final @Nullable String get(ColumnFamily family, String key) {
    byte[] value = engine.get(family, bytes(key));
    return value == null ? null : text(value);
  }

  final @Nullable String getDurable(ColumnFamily family, String key) {
    byte[] value = engine.getDurable(family, bytes(key));
    return value == null ? null : text(value);
  }

  /// Writes an SST file from alternating keys and values.
  final Path sstFile(String name, String... pairs) {
    Path path = directory.resolve(name);
    try (SstWriter writer = engine.sstWriter(path)) {
      for (int i = 0; i < pairs.length; i += 2) {
        writer.put(bytes(pairs[i]), bytes(pairs[i + 1]));
      }
      writer.finish();
    }
    return path;
  }

  static List<String> keys(Reads reads, ColumnFamily family, KeyRange range) {
    var keys = new ArrayList<String>();
    try (Cursor cursor = reads.cursor(family, range)) {
      for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
        keys.add(text(cursor.key()));
      }
    }
    return keys;
  }

  static List<String> keysBackwards(Reads reads, ColumnFamily family, KeyRange range) {
    var keys = new ArrayList<String>();
    try (Cursor cursor = reads.cursor(family, range)) {
      for (boolean more = cursor.seekToLast(); more; more = cursor.previous()) {
        keys.add(text(cursor.key()));
      }
    }
    return keys;
  }

  static KeyRange range(String start, String end) {
    return new KeyRange(Key.of(start), Key.of(end));
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  static List<String> texts(byte[] @Nullable [] values) {
    var texts = new ArrayList<String>();
    for (byte[] value : values) {
      texts.add(value == null ? MISSING : text(value));
    }
    return texts;
  }

  /// Incompressible bytes, determined by the seed.
  static byte[] randomBytes(int length, long seed) {
    var bytes = new byte[length];
    new Random(seed).nextBytes(bytes);
    return bytes;
  }
}
