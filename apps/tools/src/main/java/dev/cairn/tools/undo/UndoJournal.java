package dev.cairn.tools.undo;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.placement.EtcdDirectory;
import dev.cairn.net.placement.PdClient;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The unfinished undo of one range, in PD's etcd key-value API. Blocking.
///
/// ```
/// key   = /cairn/undo/ID              ID: a hash of the kind of keys and their stored range
/// value = 1 wantedTs startTs request  1: the format's version; the timestamps are decimal
/// ```
public final class UndoJournal {
  private static final String VERSION = "1";
  private static final int ID_CHARS = 32;

  private final EtcdDirectory directory;
  private final String id;

  /// The two times of an undo.
  ///
  /// @param request the arguments that chose the time and the keys, which a rerun must repeat
  public record Task(long wantedTs, long startTs, String request) {}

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

  /// The same for every undo of the range.
  public String id() {
    return id;
  }

  /// The unfinished undo, or null.
  public @Nullable Task task() {
    var text = directory.find(id).get(id);
    if (text == null) {
      return null;
    }
    var fields = List.of(text.split(" ", 4));
    boolean isKnown = fields.size() == 4 && fields.getFirst().equals(VERSION);
    var wantedTs = isKnown ? Longs.tryParse(fields.get(1)) : null;
    var startTs = isKnown ? Longs.tryParse(fields.get(2)) : null;
    if (wantedTs == null || startTs == null) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "PD has an unreadable record of an unfinished undo of this range; remove it with --abort");
    }
    return new Task(wantedTs, startTs, fields.getLast());
  }

  /// Call it before the first write.
  public void begin(Task task) {
    directory.put(id, VERSION + " " + task.wantedTs + " " + task.startTs + " " + task.request);
  }

  /// Removes the record, and returns whether there was one.
  public boolean clear() {
    boolean exists = directory.find(id).containsKey(id);
    directory.delete(id);
    return exists;
  }
}
