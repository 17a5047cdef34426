package dev.cairn.coprocessor.dag;

import static dev.cairn.coprocessor.dag.Plans.BIGINT;
import static dev.cairn.coprocessor.dag.Plans.DECIMAL;
import static dev.cairn.coprocessor.dag.Plans.column;
import static dev.cairn.coprocessor.dag.Plans.type;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.coprocessor.codec.DatumWriter;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.context.TestContexts;
import dev.cairn.coprocessor.decimal.TestDecimals;
import dev.cairn.coprocessor.storage.KvCursor;
import dev.cairn.coprocessor.storage.KvSource;
import dev.cairn.coprocessor.type.SqlType;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import kvproto.tipb.DAGRequest;
import kvproto.tipb.ExecType;
import kvproto.tipb.Executor;
import kvproto.tipb.TableScan;

/// A table in memory. Column 0 is the handle, which counts from 0. Rows are written as text, with
/// commas between the values.
final class Table implements KvSource {
  private final List<SqlType> types = new ArrayList<>(List.of(BIGINT));
  private final NavigableMap<Key, byte[]> pairs = new TreeMap<>();
  private int pairsRead;
  private int openCursors;

  Table(SqlType... columns) {
    types.addAll(List.of(columns));
  }

  static Key key(long handle) {
    return Key.of(
        ByteBuffer.allocate(19)
            .put((byte) 't')
            .putLong(1 ^ Long.MIN_VALUE)
            .put((byte) '_')
            .put((byte) 'r')
            .putLong(handle ^ Long.MIN_VALUE)
            .array());
  }

  static KeyRange range(long start, long end) {
    return new KeyRange(key(start), key(end));
  }

  Table add(String... rows) {
    for (var row : rows) {
      var writer = new DatumWriter();
      var values = row.split(",", -1);
      for (int i = 1; i < types.size(); i++) {
        writer.writeVarint(i, false);
        writer.writeValue(types.get(i), ZoneOffset.UTC, parse(types.get(i), values[i - 1]), 0);
      }
      pairs.put(key(pairs.size()), writer.toByteArray());
    }
    return this;
  }

  Table generate(int count, IntFunction<String> row) {
    return add(IntStream.range(0, count).mapToObj(row).toArray(String[]::new));
  }

  private static Column parse(SqlType type, String text) {
    var column = new Column(type.evalType());
    column.ensureCapacity(1);
    if (text.equals("NULL")) {
      column.setNull(0);
      return column;
    }
    switch (type.evalType()) {
      case INT -> column.setLong(0, new BigInteger(text).longValue());
      case REAL -> column.setDouble(0, Double.parseDouble(text));
      case DECIMAL -> column.setDecimal(0, TestDecimals.parse(text));
      default -> column.setBytes(0, text.getBytes(StandardCharsets.UTF_8));
    }
    return column;
  }

  /// A query that scans this table and then runs `executors`.
  Query query(Executor... executors) {
    var plan = DAGRequest.newBuilder().setFlags(TestContexts.SELECT).addExecutors(scan());
    return new Query(this, plan.addAllExecutors(List.of(executors))).returning(types);
  }

  Executor scan() {
    var scan = TableScan.newBuilder().setTableId(1);
    for (int i = 0; i < types.size(); i++) {
      var type = types.get(i);
      scan.addColumnsBuilder()
          .setColumnId(i == 0 ? types.size() : i)
          .setPkHandle(i == 0)
          .setTp(type.code().code())
          .setFlag(type.flags())
          .setColumnLen(type.length())
          .setDecimal(type.decimals())
          .setCollation(type.collation())
          .addAllElems(type.elements());
    }
    return Executor.newBuilder().setTp(ExecType.TypeTableScan).setTblScan(scan).build();
  }

  int pairsRead() {
    return pairsRead;
  }

  int openCursors() {
    return openCursors;
  }

  @Override
  public KvCursor open(KeyRange range, Order order, boolean keysOnly) {
    var part = pairs.subMap(range.start(), true, range.end(), false);
    openCursors++;
    return new Cursor((order == Order.ASCENDING ? part : part.descendingMap()).keySet().iterator());
  }

  private final class Cursor implements KvCursor {
    private final Iterator<Key> keys;
    private Key current = Key.EMPTY;

    Cursor(Iterator<Key> keys) {
      this.keys = keys;
    }

    @Override
    public boolean next(int expected) {
      if (!keys.hasNext()) {
        return false;
      }
      current = keys.next();
      pairsRead++;
      return true;
    }

    @Override
    public byte[] key() {
      return current.bytes();
    }

    @Override
    public byte[] value() {
      return Objects.requireNonNull(pairs.get(current));
    }

    @Override
    public long commitTs() {
      return 1;
    }

    @Override
    public void close() {
      openCursors--;
    }
  }
}
