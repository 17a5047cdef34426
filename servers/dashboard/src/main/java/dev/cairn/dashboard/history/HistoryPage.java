package dev.cairn.dashboard.history;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.dashboard.history.HeatColumn.Span;
import dev.cairn.dashboard.history.History.Change;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/// Consecutive changes of one member's history, as sent to another member. Never stored.
///
/// ```
/// page     = format:u8 source:i64 count:i32 change*
/// change   = version:i64 table:utf time:i64 (step | column | event | recovery)
/// step     = amount:f32 * 48
/// column   = recordedMillis:i64 spans spans
/// spans    = count:u16 (key key f64 * 4)*
/// key      = length:u16 byte*
/// event    = id:i64 kind:utf severity:utf store:i64 cause:utf text:utf omitted:i32
/// recovery = region:i64 from:i64 to:i64 cause:utf state:utf endTime:i64
/// ```
///
/// @param source identifies the process that numbered the versions
record HistoryPage(long source, List<Change> changes) {
  private static final int FORMAT = 1;

  byte[] encode() {
    var bytes = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(bytes)) {
      out.writeByte(FORMAT);
      out.writeLong(source);
      out.writeInt(changes.size());
      for (var change : changes) {
        out.writeLong(change.version());
        out.writeUTF(change.table().name());
        out.writeLong(change.entry().time());
        switch (change.entry()) {
          case SeriesStep step -> write(out, step);
          case HeatColumn column -> write(out, column);
          case Event event -> write(out, event);
          case Recovery recovery -> write(out, recovery);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  /// Throws [IllegalArgumentException] if the page is malformed or has an unknown format.
  static HistoryPage decode(byte[] bytes) {
    try (var in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      int format = in.readUnsignedByte();
      require(format == FORMAT, "unknown format " + format);
      long source = in.readLong();
      var changes = new ArrayList<Change>();
      for (int left = in.readInt(); left > 0; left--) {
        long version = in.readLong();
        var table = HistoryTable.valueOf(in.readUTF());
        changes.add(new Change(version, table, readEntry(in, table, in.readLong())));
      }
      return new HistoryPage(source, changes);
    } catch (IOException e) {
      throw new IllegalArgumentException("invalid history page: truncated or malformed", e);
    }
  }

  private static HistoryEntry readEntry(DataInputStream in, HistoryTable table, long time)
      throws IOException {
    return switch (table) {
      case SERIES -> readStep(in, time);
      case HEAT_FINE, HEAT_MEDIUM, HEAT_COARSE ->
          new HeatColumn(
              time,
              in.readLong(),
              readSpans(in, HeatColumn.BUSIEST_MAX),
              readSpans(in, HeatColumn.CELLS_MAX));
      case EVENTS, LEADER_MOVES -> readEvent(in, time);
      case RECOVERIES -> readRecovery(in, time);
    };
  }

  private static void write(DataOutputStream out, SeriesStep step) throws IOException {
    for (int i = 0; i < SeriesStep.AMOUNTS; i++) {
      out.writeFloat(step.amount(i));
    }
  }

  private static SeriesStep readStep(DataInputStream in, long time) throws IOException {
    var amounts = new double[SeriesStep.AMOUNTS];
    for (int i = 0; i < amounts.length; i++) {
      amounts[i] = in.readFloat();
    }
    return new SeriesStep(time, amounts);
  }

  private static void write(DataOutputStream out, HeatColumn column) throws IOException {
    out.writeLong(column.recordedMillis());
    for (var spans : List.of(column.busiest(), column.cells())) {
      out.writeShort(spans.size());
      for (var span : spans) {
        write(out, span.range().start());
        write(out, span.range().end());
        out.writeDouble(span.flow().readBytes());
        out.writeDouble(span.flow().writeBytes());
        out.writeDouble(span.flow().readKeys());
        out.writeDouble(span.flow().writeKeys());
      }
    }
  }

  private static List<Span> readSpans(DataInputStream in, int countMax) throws IOException {
    int count = in.readUnsignedShort();
    require(count <= countMax, count + " key ranges in one column");
    var spans = new ArrayList<Span>(count);
    for (int i = 0; i < count; i++) {
      spans.add(
          new Span(
              new KeyRange(readKey(in), readKey(in)),
              new Flow(in.readDouble(), in.readDouble(), in.readDouble(), in.readDouble())));
    }
    return spans;
  }

  private static void write(DataOutputStream out, Key key) throws IOException {
    out.writeShort(key.length());
    out.write(key.bytes());
  }

  private static Key readKey(DataInputStream in) throws IOException {
    int length = in.readUnsignedShort();
    require(length <= HeatColumn.KEY_BYTES_MAX + 1, "a key of " + length + " bytes");
    var bytes = new byte[length];
    in.readFully(bytes);
    return Key.of(bytes);
  }

  private static void write(DataOutputStream out, Event event) throws IOException {
    out.writeLong(event.id());
    out.writeUTF(event.kind().name());
    out.writeUTF(event.severity().name());
    out.writeLong(event.store());
    out.writeUTF(event.cause());
    out.writeUTF(event.text());
    out.writeInt(event.recoveriesOmitted());
  }

  private static Event readEvent(DataInputStream in, long time) throws IOException {
    return new Event(
        time,
        in.readLong(),
        Event.Kind.valueOf(in.readUTF()),
        Event.Severity.valueOf(in.readUTF()),
        in.readLong(),
        in.readUTF(),
        in.readUTF(),
        in.readInt());
  }

  private static void write(DataOutputStream out, Recovery recovery) throws IOException {
    out.writeLong(recovery.region());
    out.writeLong(recovery.from());
    out.writeLong(recovery.to());
    out.writeUTF(recovery.cause().name());
    out.writeUTF(recovery.state().name());
    out.writeLong(recovery.endTime());
  }

  private static Recovery readRecovery(DataInputStream in, long time) throws IOException {
    return new Recovery(
        time,
        in.readLong(),
        in.readLong(),
        in.readLong(),
        Recovery.Cause.valueOf(in.readUTF()),
        Recovery.State.valueOf(in.readUTF()),
        in.readLong());
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException("invalid history page: " + problem);
    }
  }
}
