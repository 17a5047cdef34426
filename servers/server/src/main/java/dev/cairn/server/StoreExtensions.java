package dev.cairn.server;

import dev.cairn.server.extension.StoreExtension;
import dev.cairn.server.feature.backup.BackupExtension;
import dev.cairn.server.feature.clients.ClientsExtension;
import dev.cairn.server.feature.coprocessor.CoprocessorExtension;
import dev.cairn.server.feature.feed.FeedExtension;
import dev.cairn.server.feature.fence.FenceExtension;
import dev.cairn.server.feature.function.FunctionExtension;
import dev.cairn.server.feature.importer.ImportExtension;
import dev.cairn.server.feature.quota.QuotaExtension;
import dev.cairn.server.feature.records.RecordsService;
import dev.cairn.store.config.ReadpoolSettings;
import java.util.List;

/// The one list of a store's extensions.
final class StoreExtensions {
  private StoreExtensions() {}

  /// The fence is first, so that all others get its guard. Backup is next, so that the writes of
  /// all others pass its own.
  static List<StoreExtension.Provider> all() {
    return List.of(
        (context, _) -> new FenceExtension(context),
        BackupExtension::new,
        FeedExtension::new,
        ImportExtension::new,
        (context, paths) ->
            new FunctionExtension(
                context, paths, context.settings().get(ReadpoolSettings.class).maxThreadCount()),
        (context, _) -> new QuotaExtension(context),
        (context, _) -> new ClientsExtension(context),
        (context, _) -> new CoprocessorExtension(context),
        RecordsService::new);
  }

  /// Those that add a step to ordinary requests, for a [ScratchStore].
  static List<StoreExtension.Provider> forWarmUp() {
    return List.of(
        (context, _) -> FenceExtension.withoutFences(context),
        BackupExtension::new,
        (context, paths) -> new FunctionExtension(context, paths, 1),
        (context, _) -> new QuotaExtension(context),
        (context, _) -> new ClientsExtension(context));
  }
}
