package dev.cairn.pd.metadata.kv;

import dev.cairn.base.bytes.Key;
import java.util.Map;

/// What the features must do to their records when PD's metadata is saved or recovered. No
/// extension runs during a recovery, so these work on the stored records alone.
public interface RecoveryHooks {
  /// Removes what must not leave PD from a copy of the metadata.
  void beforeSave(Map<Key, byte[]> entries);

  /// Adds to `batch` the changes for metadata that may have lost its latest writes.
  ///
  /// @param firstTs at most the first timestamp that PD will issue, and above all earlier ones
  void onRecovery(MetaView meta, long firstTs, MetaBatch batch);
}
