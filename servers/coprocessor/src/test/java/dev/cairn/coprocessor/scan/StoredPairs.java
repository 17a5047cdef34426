package dev.cairn.coprocessor.scan;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.coprocessor.context.TestContexts;
import dev.cairn.coprocessor.storage.KvCursor;
import dev.cairn.coprocessor.storage.KvSource;
import dev.cairn.coprocessor.task.Task;
import dev.cairn.coprocessor.task.TaskInput;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import kvproto.tipb.ColumnInfo;

/// Pairs in memory, written in hexadecimal, and what tests need to read them as table 7.
public final class StoredPairs implements KvSource {
  public static final String RECORD = "74 8000000000000007 5f72 ";
  public static final String INDEX = "74 8000000000000007 5f69 8000000000000001 ";
  public static final long COMMIT_TS = 99;

  private final NavigableMap<Key, byte[]> pairs = new TreeMap<>();
  private boolean hasReadValues;
  private boolean hasReadCommitTs;
  private int openCursors;
  private final List<KeyRange> openedRanges = new ArrayList<>();

  public static byte[] hex(String text) {
    return HexFormat.of().parseHex(text.replace(" ", ""));
  }

  /// The 8 bytes of an id or handle.
  public static String id(long value) {
    return HexFormat.of().toHexDigits(value ^ Long.MIN_VALUE);
  }

  public static ColumnInfo.Builder column(long id, TypeCode type) {
    return ColumnInfo.newBuilder()
        .setColumnId(id)
        .setTp(type.code())
        .setColumnLen(SqlType.UNSPECIFIED)
        .setDecimal(SqlType.UNSPECIFIED)
        .setCollation(SqlType.BINARY_COLLATION);
  }

  /// Runs a task over all pairs and returns its response.
  public ByteString run(Function<TaskInput, Task> open, ByteString plan, long memoryBytes) {
    var resources = TestContexts.resources(memoryBytes);
    var input = new TaskInput(plan, List.of(KeyRange.ALL), TaskInput.Paging.NONE, this, resources);
    try (var task = open.apply(input)) {
      Task.Result result;
      do {
        result = task.step();
      } while (result == null);
      return result.data();
    }
  }

  public StoredPairs put(String key, String value) {
    return put(hex(key), hex(value));
  }

  public StoredPairs put(byte[] key, byte[] value) {
    pairs.put(Key.of(key), value);
    return this;
  }

  boolean hasReadValues() {
    return hasReadValues;
  }

  boolean hasReadCommitTs() {
    return hasReadCommitTs;
  }

  List<KeyRange> openedRanges() {
    return openedRanges;
  }

  int openCursors() {
    return openCursors;
  }

  @Override
  public KvCursor open(KeyRange range, Order order, boolean keysOnly) {
    hasReadValues |= !keysOnly;
    openCursors++;
    openedRanges.add(range);
    var ordered = order == Order.ASCENDING ? pairs : pairs.descendingMap();
    return new Cursor(
        ordered.entrySet().stream().filter(pair -> range.contains(pair.getKey())).toList());
  }

  private final class Cursor implements KvCursor {
    private final List<Map.Entry<Key, byte[]>> entries;
    private int index = -1;

    Cursor(List<Map.Entry<Key, byte[]>> entries) {
      this.entries = entries;
    }

    @Override
    public boolean next(int expected) {
      return ++index < entries.size();
    }

    @Override
    public byte[] key() {
      return entries.get(index).getKey().bytes();
    }

    @Override
    public byte[] value() {
      return entries.get(index).getValue();
    }

    @Override
    public long commitTs() {
      hasReadCommitTs = true;
      return COMMIT_TS;
    }

    @Override
    public void close() {
      openCursors--;
    }
  }
}
