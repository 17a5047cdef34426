package dev.cairn.backup.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import dev.cairn.base.bytes.Printable;
import java.util.HexFormat;

/// The identity of a restore, which PD keeps until it has finished. The component names are the
/// keys of its JSON form, so they must not change.
///
/// @param clusterId the cluster that the backup was taken from
/// @param backupTs the timestamp of the full backup
/// @param restoredTs the point in time that is restored
/// @param prefix in hexadecimal; empty for none
/// @param commitTs the timestamp at which transactional keys are written
/// @param digest that of `BackupSource.Origin`, combined with the filter's. JSON omits a 0, as
///   earlier releases do not know the key.
/// @param givenTime the `--to` of the first run, if its meaning changes with time; otherwise empty
public record RestoreTask(
    long clusterId,
    long backupTs,
    long restoredTs,
    String prefix,
    long commitTs,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) long digest,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
        String givenTime) {
  /// Whether `other` writes the same keys and values.
  boolean isSameRestore(RestoreTask other) {
    return equals(
        new RestoreTask(
            other.clusterId,
            other.backupTs,
            other.restoredTs,
            other.prefix,
            commitTs,
            other.digest,
            givenTime));
  }

  /// Names the restore in messages.
  public String describe() {
    var name = backupTs == 0 ? "raw backup " + Long.toHexString(digest) : "backup " + backupTs;
    var backup = name + " of cluster " + Long.toUnsignedString(clusterId);
    return (restoredTs == backupTs ? backup : backup + " to TSO " + restoredTs)
        + (prefix.isEmpty()
            ? ""
            : " under prefix \"" + Printable.of(HexFormat.of().parseHex(prefix)) + "\"");
  }
}
