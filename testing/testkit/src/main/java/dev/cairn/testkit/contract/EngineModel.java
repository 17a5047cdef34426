package dev.cairn.testkit.contract;

import static dev.cairn.testkit.contract.EngineFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Engine;
import dev.cairn.engine.Reads;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.SstWriter;
import dev.cairn.engine.WriteBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Map.Entry;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Applies the same random operations to an engine and to a model, one sorted map per column
/// family, and compares their results.
final class EngineModel {
  private static final byte[] ALPHABET = {0, 1, 'a', 'b', (byte) 0x80, (byte) 0xff};
  private static final int SNAPSHOTS_MAX = 4;

  /// More could make an engine flush by itself, which the model cannot predict.
  private static final int UNFLUSHED_RANGE_DELETIONS_MAX = 100;

  private final Random random;
  private final Path directory;
  private final UnaryOperator<Engine> crash;
  private final UnaryOperator<Engine> restart;

  private Map<ColumnFamily, NavigableMap<Key, Key>> current = empty();
  private Map<ColumnFamily, NavigableMap<Key, Key>> durable = empty();
  private final List<OpenSnapshot> snapshots = new ArrayList<>();
  private int files;
  private int rangeDeletions;

  private Engine engine;

  EngineModel(
      long seed,
      Engine engine,
      Path directory,
      UnaryOperator<Engine> crash,
      UnaryOperator<Engine> restart) {
    this.random = new Random(seed);
    this.engine = engine;
    this.directory = directory;
    this.crash = crash;
    this.restart = restart;
  }

  /// Runs the steps and returns the engine that is open at the end.
  Engine run(int steps) {
    for (int i = 0; i < steps; i++) {
      step();
    }
    closeSnapshots();
    return engine;
  }

  /// The currently open engine, also after a failed step.
  Engine engine() {
    return engine;
  }

  void closeSnapshots() {
    snapshots.forEach(open -> open.snapshot.close());
    snapshots.clear();
  }

  private void step() {
    if (rangeDeletions >= UNFLUSHED_RANGE_DELETIONS_MAX) {
      rangeDeletions = 0;
      flushOrIngest();
    }
    switch (random.nextInt(64)) {
      case 0 -> flushOrIngest();
      case 1, 2 -> maybeRestartOrCrash();
      case 3, 4, 5, 6 -> takeSnapshot();
      case 7, 8, 9, 10 -> compareSnapshot();
      case 11, 12, 13, 14 -> compareDurable();
      default -> {
        writeBatch();
        compareGets(engine, current);
        compareCursor(engine, current);
      }
    }
  }

  private void writeBatch() {
    try (WriteBatch batch = engine.batch()) {
      int changes = 1 + random.nextInt(12);
      for (int i = 0; i < changes; i++) {
        change(batch);
      }
      assertThat(batch.count()).isLessThanOrEqualTo(changes);
      engine.write(batch);
    }
  }

  private void change(WriteBatch batch) {
    ColumnFamily family = randomFamily();
    NavigableMap<Key, Key> model = of(current, family);
    Key key = randomKey();
    switch (random.nextInt(10)) {
      case 0 -> {
        KeyRange range = randomRange();
        batch.deleteRange(family, range);
        rangeDeletions++;
        subMap(model, range).clear();
      }
      case 1, 2, 3 -> {
        batch.delete(family, key.bytes());
        model.remove(key);
      }
      default -> {
        Key value = Key.of(bytes("v" + random.nextInt(1_000_000)).clone());
        batch.put(family, key.bytes(), value.bytes());
        model.put(key, value);
      }
    }
  }

  private void compareGets(Reads reads, Map<ColumnFamily, NavigableMap<Key, Key>> model) {
    ColumnFamily family = randomFamily();
    var keys = new ArrayList<byte[]>();
    var expected = new ArrayList<@Nullable Key>();
    for (int i = 0; i < 5; i++) {
      Key key = randomKey();
      keys.add(key.bytes());
      expected.add(of(model, family).get(key));
      assertThat(asKey(reads.get(family, key.bytes())))
          .as("%s in %s", key, family)
          .isEqualTo(expected.getLast());
    }
    byte[] @Nullable [] all = reads.getAll(family, keys);
    for (int i = 0; i < all.length; i++) {
      assertThat(asKey(all[i])).isEqualTo(expected.get(i));
    }
  }

  private void compareCursor(Reads reads, Map<ColumnFamily, NavigableMap<Key, Key>> model) {
    ColumnFamily family = randomFamily();
    KeyRange range = randomRange();
    NavigableMap<Key, Key> part = subMap(of(model, family), range);
    try (Cursor cursor = reads.cursor(family, range)) {
      Entry<Key, Key> at = null;
      for (int i = 0; i < 20; i++) {
        at = move(cursor, part, at);
        assertThat(cursor.valid()).as("a pair of %s in %s", family, range).isEqualTo(at != null);
        if (at != null) {
          assertThat(Key.of(cursor.key())).isEqualTo(at.getKey());
          assertThat(Key.of(cursor.value())).isEqualTo(at.getValue());
          assertThat(cursor.valueLength()).isEqualTo(at.getValue().length());
        }
      }
    }
  }

  private @Nullable Entry<Key, Key> move(
      Cursor cursor, NavigableMap<Key, Key> part, @Nullable Entry<Key, Key> at) {
    Key key = randomKey();
    return switch (random.nextInt(at == null ? 4 : 12)) {
      case 0 -> {
        cursor.seekToFirst();
        yield part.firstEntry();
      }
      case 1 -> {
        cursor.seekToLast();
        yield part.lastEntry();
      }
      case 2 -> {
        cursor.seek(key.bytes());
        yield part.ceilingEntry(key);
      }
      case 3 -> {
        cursor.seekForPrevious(key.bytes());
        yield part.floorEntry(key);
      }
      case 4, 5, 6, 7 -> {
        cursor.previous();
        yield part.lowerEntry(Objects.requireNonNull(at).getKey());
      }
      default -> {
        cursor.next();
        yield part.higherEntry(Objects.requireNonNull(at).getKey());
      }
    };
  }

  private void takeSnapshot() {
    if (snapshots.size() == SNAPSHOTS_MAX) {
      snapshots.removeFirst().snapshot.close();
    }
    snapshots.add(new OpenSnapshot(engine.snapshot(), copy(current)));
  }

  private void compareSnapshot() {
    if (!snapshots.isEmpty()) {
      OpenSnapshot open = snapshots.get(random.nextInt(snapshots.size()));
      compareGets(open.snapshot, open.model);
      compareCursor(open.snapshot, open.model);
    }
  }

  private void compareDurable() {
    ColumnFamily family = randomFamily();
    for (int i = 0; i < 5; i++) {
      Key key = randomKey();
      assertThat(asKey(engine.getDurable(family, key.bytes())))
          .as("durable %s in %s", key, family)
          .isEqualTo(of(durable, family).get(key));
    }
  }

  private void flushOrIngest() {
    engine.flush();
    if (random.nextInt(3) == 0) {
      ingest();
    }
    durable = copy(current);
  }

  private void ingest() {
    ColumnFamily family = randomFamily();
    var pairs = new TreeMap<Key, Key>();
    for (int i = 0; i < 4; i++) {
      pairs.put(randomKey(), Key.of("from file " + files));
    }
    Path path = directory.resolve("random-" + files++ + ".sst");
    try (SstWriter writer = engine.sstWriter(path)) {
      pairs.forEach((key, value) -> writer.put(key.bytes(), value.bytes()));
      writer.finish();
    }
    engine.ingest(family, List.of(path));
    of(current, family).putAll(pairs);
  }

  private void maybeRestartOrCrash() {
    if (random.nextInt(20) > 0) {
      return;
    }
    closeSnapshots();
    if (random.nextBoolean()) {
      engine = restart.apply(engine);
      durable = copy(current);
    } else {
      engine = crash.apply(engine);
      current = copy(durable);
    }
  }

  private ColumnFamily randomFamily() {
    ColumnFamily[] families = ColumnFamily.values();
    return families[random.nextInt(families.length)];
  }

  /// Draws from a small key space, so that keys often collide.
  private Key randomKey() {
    var key = new byte[random.nextInt(4)];
    for (int i = 0; i < key.length; i++) {
      key[i] = ALPHABET[random.nextInt(ALPHABET.length)];
    }
    return Key.of(key);
  }

  private KeyRange randomRange() {
    Key one = randomKey();
    Key other = randomKey();
    if (one.compareTo(other) > 0) {
      return new KeyRange(other, one);
    }
    return new KeyRange(one, other);
  }

  private static NavigableMap<Key, Key> subMap(NavigableMap<Key, Key> model, KeyRange range) {
    return range.end().isEmpty()
        ? model.tailMap(range.start(), true)
        : model.subMap(range.start(), true, range.end(), false);
  }

  private static NavigableMap<Key, Key> of(
      Map<ColumnFamily, NavigableMap<Key, Key>> model, ColumnFamily family) {
    return Objects.requireNonNull(model.get(family));
  }

  private static Map<ColumnFamily, NavigableMap<Key, Key>> empty() {
    var model = new EnumMap<ColumnFamily, NavigableMap<Key, Key>>(ColumnFamily.class);
    for (ColumnFamily family : ColumnFamily.values()) {
      model.put(family, new TreeMap<>());
    }
    return model;
  }

  private static Map<ColumnFamily, NavigableMap<Key, Key>> copy(
      Map<ColumnFamily, NavigableMap<Key, Key>> model) {
    var copy = new EnumMap<ColumnFamily, NavigableMap<Key, Key>>(ColumnFamily.class);
    model.forEach((family, pairs) -> copy.put(family, new TreeMap<>(pairs)));
    return copy;
  }

  private static @Nullable Key asKey(byte @Nullable [] value) {
    return value == null ? null : Key.of(value);
  }

  private record OpenSnapshot(Snapshot snapshot, Map<ColumnFamily, NavigableMap<Key, Key>> model) {}
}
