package dev.cairn.server.feature.importer;

import static java.util.Comparator.comparing;

import com.google.protobuf.ByteString;
import dev.cairn.server.feature.importer.download.SstDownloader;
import dev.cairn.server.grpc.UnaryCalls;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.function.Consumer;
import kvproto.import_sstpb.AddPartitionRangeRequest;
import kvproto.import_sstpb.AddPartitionRangeResponse;
import kvproto.import_sstpb.ApplyRequest;
import kvproto.import_sstpb.ApplyResponse;
import kvproto.import_sstpb.ClearRequest;
import kvproto.import_sstpb.ClearResponse;
import kvproto.import_sstpb.DownloadRequest;
import kvproto.import_sstpb.DownloadResponse;
import kvproto.import_sstpb.DuplicateDetectRequest;
import kvproto.import_sstpb.DuplicateDetectResponse;
import kvproto.import_sstpb.GetModeRequest;
import kvproto.import_sstpb.GetModeResponse;
import kvproto.import_sstpb.ImportSSTGrpc;
import kvproto.import_sstpb.IngestRequest;
import kvproto.import_sstpb.IngestResponse;
import kvproto.import_sstpb.MultiIngestRequest;
import kvproto.import_sstpb.RawWriteBatch;
import kvproto.import_sstpb.RawWriteRequest;
import kvproto.import_sstpb.RawWriteResponse;
import kvproto.import_sstpb.RemovePartitionRangeRequest;
import kvproto.import_sstpb.RemovePartitionRangeResponse;
import kvproto.import_sstpb.SSTMeta;
import kvproto.import_sstpb.SetDownloadSpeedLimitRequest;
import kvproto.import_sstpb.SetDownloadSpeedLimitResponse;
import kvproto.import_sstpb.SwitchMode;
import kvproto.import_sstpb.SwitchModeRequest;
import kvproto.import_sstpb.SwitchModeResponse;
import kvproto.import_sstpb.UploadRequest;
import kvproto.import_sstpb.UploadResponse;
import kvproto.import_sstpb.WriteBatch;
import kvproto.import_sstpb.WriteRequest;
import kvproto.import_sstpb.WriteResponse;
import kvproto.kvrpcpb.Context;

/// Implements the part of `import_sstpb.ImportSST` that imports data sent by clients or restores
/// BR's snapshot backups. Other methods return UNIMPLEMENTED.
///
/// The import mode is only recorded and forced partition ranges are ignored: the engine is not
/// tuned for an import.
public final class ImportService extends ImportSSTGrpc.ImportSSTImplBase {
  private final SstImporter importer;
  private final SstDownloader downloader;
  private final ImportStream.Target target;
  private final Formats formats;
  private final DuplicateScan duplicates;
  private volatile SwitchMode mode = SwitchMode.Normal;

  /// The supported import formats.
  public record Formats(TxnImportFormat txn, RawImportFormat raw) {}

  /// @param onUnexpected receives exceptions that a call threw; the call fails with INTERNAL
  public ImportService(
      SstImporter importer,
      SstDownloader downloader,
      Formats formats,
      DuplicateScan duplicates,
      Consumer<RuntimeException> onUnexpected) {
    this.importer = importer;
    this.downloader = downloader;
    this.target = new ImportStream.Target(importer, onUnexpected);
    this.formats = formats;
    this.duplicates = duplicates;
  }

  @Override
  public void switchMode(SwitchModeRequest request, StreamObserver<SwitchModeResponse> observer) {
    if (request.getMode() == SwitchMode.UNRECOGNIZED) {
      UnaryCalls.fail(
          observer, Status.INVALID_ARGUMENT, "unknown import mode " + request.getModeValue());
      return;
    }
    mode = request.getMode();
    UnaryCalls.respond(observer, SwitchModeResponse.getDefaultInstance());
  }

  @Override
  public void getMode(GetModeRequest request, StreamObserver<GetModeResponse> observer) {
    UnaryCalls.respond(observer, GetModeResponse.newBuilder().setMode(mode).build());
  }

  @Override
  public StreamObserver<UploadRequest> upload(StreamObserver<UploadResponse> observer) {
    return new ImportStream<>(
        target,
        observer,
        new ImportStream.Protocol<UploadRequest, ByteString, UploadResponse>(
            meta ->
                formats.txn().forUploadedSst(meta, importer.tempFile(ImportStream.fileName(meta))),
            request ->
                new ImportStream.Chunk<>(
                    request.hasMeta() ? request.getMeta() : null,
                    request.hasData() ? request.getData() : null),
            _ -> UploadResponse.getDefaultInstance()));
  }

  @Override
  public StreamObserver<WriteRequest> write(StreamObserver<WriteResponse> observer) {
    return new ImportStream<>(
        target,
        observer,
        new ImportStream.Protocol<WriteRequest, WriteBatch, WriteResponse>(
            _ -> formats.txn(),
            request ->
                new ImportStream.Chunk<>(
                    request.hasMeta() ? request.getMeta() : null,
                    request.hasBatch() ? request.getBatch() : null),
            meta -> WriteResponse.newBuilder().addMetas(meta).build()));
  }

  @Override
  public StreamObserver<RawWriteRequest> rawWrite(StreamObserver<RawWriteResponse> observer) {
    return new ImportStream<>(
        target,
        observer,
        new ImportStream.Protocol<RawWriteRequest, RawWriteBatch, RawWriteResponse>(
            _ -> formats.raw(),
            request ->
                new ImportStream.Chunk<>(
                    request.hasMeta() ? request.getMeta() : null,
                    request.hasBatch() ? request.getBatch() : null),
            meta -> RawWriteResponse.newBuilder().addMetas(meta).build()));
  }

  @Override
  public void download(DownloadRequest request, StreamObserver<DownloadResponse> observer) {
    downloader.download(request, observer);
  }

  @Override
  public void setDownloadSpeedLimit(
      SetDownloadSpeedLimitRequest request,
      StreamObserver<SetDownloadSpeedLimitResponse> observer) {
    downloader.setSpeedLimit(request, observer);
  }

  @Override
  public void batchDownload(DownloadRequest request, StreamObserver<DownloadResponse> observer) {
    refuseLogRestore("BatchDownload", observer);
  }

  @Override
  public void batchDownloadLatestMVCC(
      DownloadRequest request, StreamObserver<DownloadResponse> observer) {
    refuseLogRestore("BatchDownloadLatestMVCC", observer);
  }

  @Override
  public void apply(ApplyRequest request, StreamObserver<ApplyResponse> observer) {
    refuseLogRestore("Apply", observer);
  }

  /// BR probes for these methods by this status, and does not retry it.
  private static void refuseLogRestore(String method, StreamObserver<?> observer) {
    observer.onError(
        Status.UNIMPLEMENTED
            .withDescription(
                method
                    + " is not supported: Cairn restores BR's snapshot backups, but not TiKV's log"
                    + " backups (br restore point); restore a full or incremental backup")
            .asRuntimeException());
  }

  @Override
  public void ingest(IngestRequest request, StreamObserver<IngestResponse> observer) {
    ingest(request.getContext(), List.of(request.getSst()), observer);
  }

  @Override
  public void multiIngest(MultiIngestRequest request, StreamObserver<IngestResponse> observer) {
    ingest(request.getContext(), request.getSstsList(), observer);
  }

  private void ingest(
      Context context, List<SSTMeta> files, StreamObserver<IngestResponse> observer) {
    if (downloader.hasAny(files)) {
      downloader.ingest(context, files, observer);
      return;
    }
    importer.ingest(
        context,
        // Values go in before the write records that make them visible.
        files.stream()
            .map(ImportStream::fileName)
            .distinct()
            .sorted(comparing(ImportStream::isWriteCf))
            .toList(),
        error ->
            UnaryCalls.respond(
                observer,
                error == null
                    ? IngestResponse.getDefaultInstance()
                    : IngestResponse.newBuilder().setError(error).build()));
  }

  @Override
  public void duplicateDetect(
      DuplicateDetectRequest request, StreamObserver<DuplicateDetectResponse> observer) {
    new DuplicateDetectStream(duplicates, request, observer).start();
  }

  @Override
  public void clearFiles(ClearRequest request, StreamObserver<ClearResponse> observer) {
    UnaryCalls.respond(observer, ClearResponse.getDefaultInstance());
  }

  @Override
  public void addForcePartitionRange(
      AddPartitionRangeRequest request, StreamObserver<AddPartitionRangeResponse> observer) {
    UnaryCalls.respond(observer, AddPartitionRangeResponse.getDefaultInstance());
  }

  @Override
  public void removeForcePartitionRange(
      RemovePartitionRangeRequest request, StreamObserver<RemovePartitionRangeResponse> observer) {
    UnaryCalls.respond(observer, RemovePartitionRangeResponse.getDefaultInstance());
  }
}
