package dev.cairn.pd;

import dev.cairn.base.bytes.Key;
import dev.cairn.pd.extension.PdExtension;
import dev.cairn.pd.feature.backup.BackupExtension;
import dev.cairn.pd.feature.backup.BackupHistory;
import dev.cairn.pd.feature.backup.LogBackupTasks;
import dev.cairn.pd.feature.definitions.DefinitionsExtension;
import dev.cairn.pd.feature.fence.FenceExtension;
import dev.cairn.pd.feature.function.FunctionExtension;
import dev.cairn.pd.feature.gc.GcExtension;
import dev.cairn.pd.feature.history.BreakStore;
import dev.cairn.pd.feature.history.HistoryExtension;
import dev.cairn.pd.feature.quota.QuotaExtension;
import dev.cairn.pd.feature.time.TimeExtension;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaView;
import dev.cairn.pd.metadata.kv.RecoveryHooks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;

/// The one list of PD's extensions.
public final class PdExtensions {
  /// The features' part in saving and recovering the metadata.
  public static final RecoveryHooks RECOVERY =
      new RecoveryHooks() {
        @Override
        public void beforeSave(Map<Key, byte[]> entries) {
          entries.computeIfPresent(
              MetaKeys.LOG_BACKUP_TASK, (_, task) -> LogBackupTasks.exported(task));
        }

        @Override
        public void onRecovery(MetaView meta, long firstTs, MetaBatch batch) {
          BreakStore.putPdRecovery(batch, firstTs);
          BackupHistory.putPdRecovery(meta, firstTs, batch);
        }
      };

  private PdExtensions() {}

  /// History reads the log backup's task, so it follows backup. Those of other modules, such as the
  /// dashboard, are last.
  static List<PdExtension.Provider> all() {
    var providers = new ArrayList<PdExtension.Provider>();
    providers.add(GcExtension::new);
    providers.add(BackupExtension::new);
    providers.add(_ -> new HistoryExtension());
    providers.add(_ -> new FenceExtension());
    providers.add(QuotaExtension::new);
    providers.add(member -> new DefinitionsExtension(member.revocations()));
    providers.add(_ -> new FunctionExtension());
    providers.add(_ -> new TimeExtension());
    ServiceLoader.load(PdExtension.Provider.class, PdExtensions.class.getClassLoader())
        .forEach(providers::add);
    return providers;
  }
}
