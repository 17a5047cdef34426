package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import java.util.ArrayList;
import java.util.List;

/// What is wrong with the records of one transactional key.
///
/// @param corruptWrites the timestamps of the write records that cannot be decoded
/// @param isValueLost whether the newest committed value cannot be read
/// @param newestTs that of the newest intact write record, or 0
public record KeyDamage(
    Key key, LockState lock, List<Long> corruptWrites, boolean isValueLost, long newestTs) {
  /// The condition of the key's lock.
  public enum LockState {
    NONE_OR_INTACT,
    CORRUPT,
    VALUE_MISSING
  }

  /// For a person.
  public String describe() {
    var problems = new ArrayList<String>();
    if (lock != LockState.NONE_OR_INTACT) {
      problems.add(
          lock == LockState.CORRUPT
              ? "its lock cannot be decoded"
              : "the value of its lock is missing");
    }
    if (!corruptWrites.isEmpty()) {
      problems.add("a write record cannot be decoded");
    }
    if (isValueLost) {
      problems.add("its value is lost");
    }
    return String.join(", and ", problems);
  }
}
