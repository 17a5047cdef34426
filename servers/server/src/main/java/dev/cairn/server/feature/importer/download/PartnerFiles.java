package dev.cairn.server.feature.importer.download;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RegionError;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Ingests the `write` and the `default` file of a range together. `br restore txn` downloads and
/// ingests them in separate, concurrent calls, but a record must be written with its value.
///
/// Thread-safe.
final class PartnerFiles {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final PendingDownloads pending;

  /// The names of the files whose downloads are queued or running.
  private final Multiset<String> arriving = ConcurrentHashMultiset.create();

  /// Ingests files, and returns null on success.
  interface Ingest {
    @Nullable RegionError run(List<FileLayout> files);
  }

  PartnerFiles(PendingDownloads pending) {
    this.pending = pending;
  }

  void onDownloadStarted(String name) {
    arriving.add(name);
  }

  void onDownloadEnded(String name) {
    arriving.remove(name);
  }

  /// Ingests `own` with its partner, if this store has that or is downloading it. The first of the
  /// two calls writes the pairs of both.
  @Nullable RegionError ingest(FileLayout own, CallWaiter call, Ingest ingest) {
    var file = own.file();
    var partner = awaitPartner(file, call);
    if (partner == null) {
      return ingest.run(List.of(own));
    }
    var writeFile = file.family() == ColumnFamily.WRITE ? file : partner;
    synchronized (writeFile) {
      if (pending.isIngested(file)) {
        return null;
      }
      var error = ingest.run(List.of(own, new FileLayout(partner, own.label(), own.rules())));
      if (error == null) {
        pending.markIngested(partner);
      }
      return error;
    }
  }

  private @Nullable Download awaitPartner(Download file, CallWaiter call) {
    var name = file.partnerName();
    if (name == null) {
      return null;
    }
    while (true) {
      boolean isArriving = arriving.contains(name);
      var partner = pending.partnerOf(file);
      if (partner != null || !isArriving) {
        return partner;
      }
      call.pause(POLL_INTERVAL);
    }
  }
}
