package dev.cairn.server.feature.importer;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.HexFormat;
import java.util.function.Consumer;
import java.util.function.Function;
import kvproto.import_sstpb.SSTMeta;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;

/// Receives one Region's import stream: first the file's metadata, then batches. The response
/// echoes the metadata.
///
/// Messages are requested one at a time, so that a client faster than the disk waits.
///
/// Callbacks arrive on the call's gRPC thread; messages are processed on the importer's loop.
final class ImportStream<Q, B, R> implements StreamObserver<Q> {
  private static final int UUID_BYTES = 16;
  private static final String WRITE_CF_SUFFIX = ".write";

  private final SstImporter importer;
  private final Consumer<RuntimeException> onUnexpected;
  private final ServerCallStreamObserver<R> call;
  private final Protocol<Q, B, R> protocol;
  private Context context = Context.getDefaultInstance();
  private @Nullable OpenFile<B> openFile;
  private boolean ended;

  /// The content of one message. One of `meta` and `batch` is null.
  record Chunk<B>(@Nullable SSTMeta meta, @Nullable B batch) {}

  /// A file that is being written.
  private record OpenFile<B>(SSTMeta meta, ImportFormat<B> format, StagedFile file) {}

  /// Chooses the format of a file's batches.
  interface FormatFactory<B> {
    ImportFormat<B> of(SSTMeta meta) throws IOException;
  }

  /// Decodes the requests and builds the response of one import method.
  record Protocol<Q, B, R>(
      FormatFactory<B> formats, Function<Q, Chunk<B>> chunk, Function<SSTMeta, R> response) {}

  /// The importer that receives the files.
  ///
  /// @param onUnexpected receives exceptions that a message caused; the call fails with INTERNAL
  record Target(SstImporter importer, Consumer<RuntimeException> onUnexpected) {}

  ImportStream(Target target, StreamObserver<R> call, Protocol<Q, B, R> protocol) {
    this.importer = target.importer();
    this.onUnexpected = target.onUnexpected();
    this.call = (ServerCallStreamObserver<R>) call;
    this.protocol = protocol;
    this.call.disableAutoRequest();
    // With a cancel handler set, responding to a cancelled call does not throw.
    this.call.setOnCancelHandler(() -> {});
    this.call.request(1);
  }

  private interface Step {
    void run() throws IOException;
  }

  private void runOnLoop(Step step) {
    importer
        .loop()
        .execute(() -> {
          try {
            step.run();
          } catch (IOException failure) {
            fail(Status.UNAVAILABLE, failure.toString());
          } catch (RuntimeException bug) {
            fail(Status.INTERNAL, bug.toString());
            onUnexpected.accept(bug);
          }
        });
  }

  @Override
  public void onNext(Q message) {
    runOnLoop(() -> {
      if (!ended) {
        handle(protocol.chunk().apply(message));
      }
    });
  }

  private void handle(Chunk<B> chunk) throws IOException {
    var firstMeta = chunk.meta();
    var batch = chunk.batch();
    var current = openFile;
    if (!importer.hasDiskSpace()) {
      fail(Status.RESOURCE_EXHAUSTED, "free disk space is below storage.reserve-space");
      return;
    }
    if (firstMeta != null && current == null && firstMeta.getUuid().size() == UUID_BYTES) {
      context = Context.newBuilder().setApiVersionValue(firstMeta.getApiVersionValue()).build();
      openFile =
          new OpenFile<>(
              firstMeta,
              protocol.formats().of(firstMeta),
              importer.createFile(fileName(firstMeta)));
    } else if (batch != null && current != null) {
      String invalid = current.format().validate(context, batch);
      if (invalid != null) {
        fail(Status.INVALID_ARGUMENT, invalid);
        return;
      }
      current.format().stage(batch, current.file());
    } else {
      fail(
          Status.INVALID_ARGUMENT,
          "an import stream must start with metadata that has a 16-byte uuid, followed by batches");
      return;
    }
    call.request(1);
  }

  private void finish(OpenFile<B> current) throws IOException {
    String invalid = current.format().finish(context, current.file());
    if (invalid != null) {
      fail(Status.INVALID_ARGUMENT, invalid);
      return;
    }
    current.format().close();
    importer.finish(fileName(current.meta()), current.file(), current.format().mayMeetTxnData());
    ended = true;
    call.onNext(protocol.response().apply(current.meta()));
    call.onCompleted();
  }

  /// The local name of the file. Import tools give a Region's default and write files the same
  /// uuid.
  static String fileName(SSTMeta meta) {
    return HexFormat.of().formatHex(meta.getUuid().toByteArray())
        + (meta.getCfName().equals("write") ? WRITE_CF_SUFFIX : "");
  }

  /// Whether the file is for the write column family.
  static boolean isWriteCf(String name) {
    return name.endsWith(WRITE_CF_SUFFIX);
  }

  private void fail(Status status, String reason) {
    if (!ended) {
      abandon();
      call.onError(status.withDescription(reason).asRuntimeException());
    }
  }

  private void abandon() {
    ended = true;
    var current = openFile;
    if (current != null) {
      try (var _ = current.format()) {
        importer.abandon(fileName(current.meta()), current.file());
      } catch (IOException _) {
        // The next start deletes it.
      }
    }
  }

  @Override
  public void onError(Throwable cancelled) {
    runOnLoop(() -> {
      if (!ended) {
        abandon();
      }
    });
  }

  @Override
  public void onCompleted() {
    runOnLoop(() -> {
      var current = openFile;
      if (current == null) {
        fail(Status.INVALID_ARGUMENT, "the import stream was empty");
      } else if (!ended) {
        finish(current);
      }
    });
  }
}
