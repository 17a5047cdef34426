package dev.cairn.server.feature.importer;

import dev.cairn.server.extension.RequestPaths;
import dev.cairn.server.extension.StoreContext;
import dev.cairn.server.extension.StoreExtension;
import dev.cairn.server.feature.importer.download.SstDownloader;
import io.grpc.BindableService;
import java.io.IOException;
import java.util.List;

/// Serves bulk imports, and owns their threads and their directory of staged files.
public final class ImportExtension implements StoreExtension {
  private final SstDownloader downloader;
  private final ImportService service;

  public ImportExtension(StoreContext context, RequestPaths paths) throws IOException {
    var directory = context.dataDir().resolve("import");
    var reads = paths.reads();
    var loop = context.env().loops().open("import", context.onFatal());
    context.teardown().push("import thread", loop::close);
    var importer =
        SstImporter.open(
            new SstImporter.Dependencies(
                reads.kv(),
                paths.guard(),
                reads.pool(),
                loop,
                reads.quota(),
                context.hasDiskSpace(),
                context.env(),
                directory));
    var settings = context.settings().get(ImportSettings.class);
    downloader = new SstDownloader(context, paths, loop, directory, settings.numThreads());
    var formats =
        new ImportService.Formats(
            new TxnImportFormat(context.txnRules()), new RawImportFormat(context.rawRules()));
    service =
        new ImportService(
            importer, downloader, formats, new DuplicateScan(reads), context.onRequestFailure());
  }

  @Override
  public List<BindableService> services() {
    return List.of(service);
  }

  @Override
  public void endStreams() {
    downloader.stop();
  }
}
