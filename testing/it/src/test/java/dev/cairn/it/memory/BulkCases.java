package dev.cairn.it.memory;

import static dev.cairn.it.memory.GrpcCaller.TO_THE_END;
import static dev.cairn.it.memory.TikvCases.ONE_BYTE;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32;
import kvproto.backup.BackupRequest;
import kvproto.backup.BackupResponse;
import kvproto.backup.File;
import kvproto.backup.Local;
import kvproto.backup.StorageBackend;
import kvproto.import_sstpb.DownloadRequest;
import kvproto.import_sstpb.DuplicateDetectRequest;
import kvproto.import_sstpb.IngestRequest;
import kvproto.import_sstpb.MultiIngestRequest;
import kvproto.import_sstpb.RawWriteBatch;
import kvproto.import_sstpb.RawWriteRequest;
import kvproto.import_sstpb.SSTMeta;
import kvproto.import_sstpb.UploadRequest;
import kvproto.import_sstpb.WriteResponse;

/// Backups in BR's format, and the import service.
final class BulkCases {
  private final Catalog catalog;
  private final TikvCases tikv;
  private final GrpcCaller store;
  private final DataLoader loader;
  private final Path directory;
  private final StorageBackend storage;
  private final List<File> files = new ArrayList<>();

  BulkCases(Catalog catalog, TikvCases tikv, LoadedCluster cluster) {
    this.catalog = catalog;
    this.tikv = tikv;
    this.store = cluster.storeCalls();
    this.loader = cluster.loader();
    this.directory = cluster.servers().home().resolve("br");
    this.storage =
        StorageBackend.newBuilder()
            .setLocal(Local.newBuilder().setPath(directory.toString()))
            .build();
  }

  void add() {
    var backups = catalog.service(store, "backup.Backup");
    backups.addStream(
        "backup",
        "large values and long keys",
        () -> List.of(backup()),
        () ->
            response -> {
              files.addAll(((BackupResponse) response).getFilesList());
              return false;
            });
    backups.addUnsupported("CheckPendingAdminOp PrepareSnapshotBackup prepare cleanup");

    var imports = catalog.service(store, "import_sstpb.ImportSST");
    imports.add("Download", "the largest file", this::download);
    imports.addStream("Upload", "the largest file", this::upload, () -> TO_THE_END);
    catalog.add("import_sstpb.ImportSST/Write", "many pairs", () -> stage(400_000, ONE_BYTE));
    imports.addStream("RawWrite", "large values", this::rawWrite, () -> TO_THE_END);
    imports.add(
        "Ingest",
        "large values",
        () -> IngestRequest.newBuilder().setSst(staged(40, DataSet.TXN_LARGE_VALUES.value())));
    imports.add(
        "MultiIngest",
        "many pairs",
        () -> MultiIngestRequest.newBuilder().addSsts(staged(50_000, ONE_BYTE)));
    imports.add(
        "DuplicateDetect",
        "many versions",
        () ->
            DuplicateDetectRequest.newBuilder()
                .setStartKey(DataSet.TXN_LARGE_VERSIONS.start())
                .setEndKey(DataSet.TXN_SMALL_VERSIONS.end()));
    imports.addPlain(
        "SwitchMode GetMode SetDownloadSpeedLimit ClearFiles AddForcePartitionRange RemoveForcePartitionRange");
    imports.addUnsupported("Compact BatchDownload BatchDownloadLatestMVCC Apply SuspendImportRPC");
  }

  private BackupRequest.Builder backup() {
    return BackupRequest.newBuilder()
        .setContext(kvproto.kvrpcpb.Context.getDefaultInstance())
        .setStartKey(DataSet.TXN_LARGE_VALUES.start())
        .setEndKey(DataSet.TXN_LONG_KEYS.end())
        .setEndVersion(loader.timestamp())
        .setConcurrency(64)
        .setStorageBackend(storage);
  }

  private File largestFile() {
    return files.stream().max(Comparator.comparingLong(File::getTotalBytes)).orElseThrow();
  }

  private SSTMeta.Builder describe(File file) {
    var meta = loader.newFile().toBuilder().setCfName(file.getCf()).setLength(file.getSize());
    meta.getRangeBuilder().setEnd(ByteString.fromHex("ff"));
    return meta;
  }

  private DownloadRequest.Builder download() {
    var file = largestFile();
    return DownloadRequest.newBuilder()
        .setStorageBackend(storage)
        .setName(file.getName())
        .setIsRawKv(true)
        .setSst(describe(file));
  }

  private List<UploadRequest.Builder> upload() {
    var file = largestFile();
    try {
      byte[] content = Files.readAllBytes(directory.resolve(file.getName()));
      var checksum = new CRC32();
      checksum.update(content);
      return List.of(
          UploadRequest.newBuilder().setMeta(describe(file).setCrc32((int) checksum.getValue())),
          UploadRequest.newBuilder().setData(ByteString.copyFrom(content)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Outcome stage(int count, ByteString value) {
    long commitTs = loader.timestamp();
    var parts = Lists.partition(tikv.newKeys(count), (16 << 20) / (value.size() + 50));
    return loader.stage(
        parts.stream().map(keys -> DataLoader.importBatch(keys, value, commitTs)).toList());
  }

  private SSTMeta staged(int count, ByteString value) {
    return stage(count, value).last(WriteResponse.class).getMetas(0);
  }

  private List<RawWriteRequest.Builder> rawWrite() {
    var requests = new ArrayList<>(List.of(RawWriteRequest.newBuilder().setMeta(loader.newFile())));
    for (var keys : Lists.partition(tikv.newKeys(12), 3)) {
      var pairs = DataLoader.importPairs(keys, TikvCases.LARGEST_VALUE);
      requests.add(
          RawWriteRequest.newBuilder().setBatch(RawWriteBatch.newBuilder().addAllPairs(pairs)));
    }
    return requests;
  }
}
