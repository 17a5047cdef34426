package dev.cairn.server;

import dev.cairn.server.config.LiveSettings;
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
import java.util.List;

/// The one list of a store's extensions. It gives them the keys of released records; they read
/// their own records from `StoreContext.settings`.
final class StoreExtensions {
  private StoreExtensions() {}

  /// The fence is first, so that all others get its guard. Backup is next, so that the writes of
  /// all others pass its own.
  static List<StoreExtension.Provider> all(LiveSettings settings) {
    var config = settings.get();
    return List.of(
        (context, _) -> new FenceExtension(context),
        (context, paths) ->
            new BackupExtension(
                context, paths, () -> settings.get().logBackup().limits(context.memory())),
        FeedExtension::new,
        ImportExtension::new,
        (context, paths) ->
            new FunctionExtension(context, paths, config.readpool().maxThreadCount()),
        (context, _) -> new QuotaExtension(context),
        clients(settings),
        (context, _) -> new CoprocessorExtension(context),
        RecordsService::new);
  }

  /// Those that add a step to ordinary requests, for a [ScratchStore].
  static List<StoreExtension.Provider> forWarmUp(LiveSettings settings) {
    return List.of(
        (context, _) -> FenceExtension.withoutFences(context),
        (context, paths) ->
            new BackupExtension(
                context, paths, () -> settings.get().logBackup().limits(context.memory())),
        (context, paths) -> new FunctionExtension(context, paths, 1),
        (context, _) -> new QuotaExtension(context),
        clients(settings));
  }

  private static StoreExtension.Provider clients(LiveSettings settings) {
    return (context, _) ->
        new ClientsExtension(context, () -> settings.get().security().redactInfoLog());
  }
}
