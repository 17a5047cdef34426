package dev.cairn.tools.undo;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.rpc.placement.EtcdDirectory;
import dev.cairn.rpc.placement.PdClient;
import java.util.HexFormat;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The unfinished undo of one range, in PD's etcd key-value API. Blocking.
///
/// ```
/// key   = /cairn/undo/ID                 ID: a hash of the kind of keys and their range
/// value = times doneThrough request      a hexadecimal key
/// times = 2 wantedTs startTs tracker     decimal numbers
///       | 1 wantedTs startTs             of release 0.5
/// ```
public final class UndoJournal {
  private static final Pattern VALUE =
      Pattern.compile(
          "(?:1 (?<times1>[0-9]{1,19} [0-9]{1,19})|2 (?<times2>[0-9]{1,19}(?: [0-9]{1,19}){2}))"
              + " (?<doneThrough>[0-9a-f]*) (?<request>.*)",
          Pattern.DOTALL);
  private static final int ID_CHARS = 32;

  private final EtcdDirectory directory;
  private final String id;

  /// The two times of an undo, and how far it has come.
  ///
  /// @param tracker the id of its [WriteTracking], for raw keys
  /// @param doneThrough the last key of the last finished batch; empty before the first
  /// @param request the arguments that chose the time and the keys, which a rerun must repeat
  public record Task(
      long wantedTs, long startTs, long tracker, ByteString doneThrough, String request) {
    public Task withDoneThrough(ByteString key) {
      return new Task(wantedTs, startTs, tracker, key, request);
    }
  }

  public UndoJournal(PdClient pd, boolean isRaw, KeyRange stored) {
    var hex = HexFormat.of();
    var name =
        String.join(
            " ",
            isRaw ? "raw" : "txn",
            hex.formatHex(stored.start().bytes()),
            hex.formatHex(stored.end().bytes()));
    directory = new EtcdDirectory(pd, "/cairn/undo/");
    id = Hashing.sha256().hashString(name, UTF_8).toString().substring(0, ID_CHARS);
  }

  /// The unfinished undo, or null.
  public @Nullable Task task() {
    var text = directory.find(id).get(id);
    if (text == null) {
      return null;
    }
    var fields = VALUE.matcher(text);
    if (!fields.matches()) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "PD has an unreadable record of an unfinished undo of this range; remove it with --abort");
    }
    var times = Objects.requireNonNullElse(fields.group("times2"), fields.group("times1"));
    var numbers = Splitter.on(' ').splitToStream(times).map(Long::valueOf).toList();
    // Without a tracker, the last number is the start, which no store knows as one.
    return new Task(
        numbers.get(0),
        numbers.get(1),
        numbers.getLast(),
        ByteString.fromHex(fields.group("doneThrough")),
        fields.group("request"));
  }

  /// Call it before the first write, and after each batch.
  public void save(Task task) {
    var key = HexFormat.of().formatHex(task.doneThrough.toByteArray());
    var times = task.wantedTs + " " + task.startTs + " " + task.tracker;
    directory.put(id, String.join(" ", "2", times, key, task.request));
  }

  /// Removes the record, and returns whether there was one.
  public boolean clear() {
    boolean exists = directory.find(id).containsKey(id);
    directory.delete(id);
    return exists;
  }
}
