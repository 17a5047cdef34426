package dev.cairn.net.recovery;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// The operator's instructions for a recovery.
///
/// @param fromOldMember whether PD still has the cluster's metadata, which may lag
/// @param cluster the cluster id; 0 to take it from the stores
/// @param allocId an id that new ids must exceed
/// @param timestamp a timestamp that new timestamps must exceed
/// @param goneStores the stores that will never return
/// @param keyspaceNames the names of keyspaces that PD does not know, by id
/// @param allowMissingRanges whether to finish although some keys are in no reported Region
/// @param allowFutureTimestamp whether to accept a timestamp far ahead of PD's clock
public record RecoveryRequest(
    boolean fromOldMember,
    long cluster,
    long allocId,
    long timestamp,
    Set<Long> goneStores,
    Map<Integer, String> keyspaceNames,
    boolean allowMissingRanges,
    boolean allowFutureTimestamp) {
  /// Throws [IllegalArgumentException] for a value out of range.
  public RecoveryRequest {
    goneStores = Set.copyOf(goneStores);
    keyspaceNames = Map.copyOf(keyspaceNames);
    if (cluster < 0) {
      throw new IllegalArgumentException("--cluster-id must be positive, not " + cluster);
    }
    StoreSurvey.checkNumber("--alloc-id", allocId);
    StoreSurvey.checkNumber("--timestamp", timestamp);
    goneStores.forEach(id -> StoreSurvey.checkNumber("an id in --gone-stores", id));
    keyspaceNames.keySet().forEach(StoreSurvey::checkKeyspace);
  }

  /// These instructions, added to or corrected by those of a later run of the command. Only the
  /// later run decides what may be lost.
  public RecoveryRequest amendedBy(RecoveryRequest later) {
    var names = new HashMap<>(keyspaceNames);
    names.values().removeAll(later.keyspaceNames.values());
    names.putAll(later.keyspaceNames);
    return new RecoveryRequest(
        fromOldMember,
        later.cluster == 0 ? cluster : later.cluster,
        later.allocId == 0 ? allocId : later.allocId,
        later.timestamp == 0 ? timestamp : later.timestamp,
        later.goneStores,
        names,
        later.allowMissingRanges,
        later.allowFutureTimestamp);
  }
}
