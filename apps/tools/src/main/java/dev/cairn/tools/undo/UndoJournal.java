package dev.cairn.tools.undo;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.placement.EtcdDirectory;
import dev.cairn.net.placement.PdClient;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The unfinished undo of one range, in PD's etcd key-value API. Blocking.
///
/// ```
/// key   = /cairn/undo/ID                          ID: a hash of the kind of keys and their range
/// value = 1 wantedTs startTs doneThrough request  decimal timestamps, and a hexadecimal key
/// ```
public final class UndoJournal {
  private static final Pattern VALUE =
      Pattern.compile("1 ([0-9]{1,19}) ([0-9]{1,19}) ([0-9a-f]*) (.*)", Pattern.DOTALL);
  private static final int ID_CHARS = 32;

  private final EtcdDirectory directory;
  private final String id;

  /// The two times of an undo, and how far it has come.
  ///
  /// @param doneThrough the last key of the last finished batch; empty before the first
  /// @param request the arguments that chose the time and the keys, which a rerun must repeat
  public record Task(long wantedTs, long startTs, ByteString doneThrough, String request) {
    public Task withDoneThrough(ByteString key) {
      return new Task(wantedTs, startTs, key, request);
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
    return new Task(
        Long.parseLong(fields.group(1)),
        Long.parseLong(fields.group(2)),
        ByteString.fromHex(fields.group(3)),
        fields.group(4));
  }

  /// Call it before the first write, and after each batch.
  public void save(Task task) {
    var key = HexFormat.of().formatHex(task.doneThrough.toByteArray());
    directory.put(id, "1 " + task.wantedTs + " " + task.startTs + " " + key + " " + task.request);
  }

  /// Removes the record, and returns whether there was one.
  public boolean clear() {
    boolean exists = directory.find(id).containsKey(id);
    directory.delete(id);
    return exists;
  }
}
