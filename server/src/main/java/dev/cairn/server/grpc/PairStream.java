package dev.cairn.server.grpc;

import dev.cairn.server.bulk.BulkLoad;
import dev.cairn.server.bulk.PairKind;
import dev.cairn.server.bulk.StagedFile;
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
final class PairStream<Q, B, R> implements StreamObserver<Q> {
  private static final int NAME_BYTES = 16;
  private static final String RECORDS = ".write";

  private final BulkLoad load;
  private final Consumer<RuntimeException> unexpected;
  private final ServerCallStreamObserver<R> call;
  private final Messages<Q, B, R> messages;
  private Context context = Context.getDefaultInstance();
  private @Nullable Open<B> open;
  private boolean isOver;

  /// The content of one message. One of `meta` and `batch` is null.
  record Chunk<B>(@Nullable SSTMeta meta, @Nullable B batch) {}

  /// A file that is being written.
  private record Open<B>(SSTMeta meta, PairKind<B> kind, StagedFile file) {}

  /// Chooses the format of a file's batches.
  interface Kinds<B> {
    PairKind<B> of(SSTMeta meta) throws IOException;
  }

  /// Decodes the requests and builds the response of one import method.
  record Messages<Q, B, R>(
      Kinds<B> kinds, Function<Q, Chunk<B>> chunk, Function<SSTMeta, R> answer) {}

  /// The importer that receives the files.
  ///
  /// @param unexpected receives exceptions that a message caused; the call fails with INTERNAL
  record Target(BulkLoad load, Consumer<RuntimeException> unexpected) {}

  PairStream(Target target, StreamObserver<R> call, Messages<Q, B, R> messages) {
    this.load = target.load();
    this.unexpected = target.unexpected();
    this.call = (ServerCallStreamObserver<R>) call;
    this.messages = messages;
    this.call.disableAutoRequest();
    // With a cancel handler set, responding to a cancelled call does not throw.
    this.call.setOnCancelHandler(() -> {});
    this.call.request(1);
  }

  private interface Step {
    void run() throws IOException;
  }

  private void then(Step step) {
    load.loop()
        .execute(() -> {
          try {
            step.run();
          } catch (IOException broken) {
            fail(Status.UNAVAILABLE, broken.toString());
          } catch (RuntimeException bug) {
            fail(Status.INTERNAL, bug.toString());
            unexpected.accept(bug);
          }
        });
  }

  @Override
  public void onNext(Q message) {
    then(() -> {
      if (!isOver) {
        take(messages.chunk().apply(message));
      }
    });
  }

  private void take(Chunk<B> chunk) throws IOException {
    var begins = chunk.meta();
    var batch = chunk.batch();
    var begun = open;
    if (!load.hasRoom()) {
      fail(Status.RESOURCE_EXHAUSTED, "free disk space is below storage.reserve-space");
      return;
    }
    if (begins != null && begun == null && begins.getUuid().size() == NAME_BYTES) {
      context = Context.newBuilder().setApiVersionValue(begins.getApiVersionValue()).build();
      open = new Open<>(begins, messages.kinds().of(begins), load.begin(name(begins)));
    } else if (batch != null && begun != null) {
      String wrong = begun.kind().refuse(context, batch);
      if (wrong != null) {
        fail(Status.INVALID_ARGUMENT, wrong);
        return;
      }
      begun.kind().stage(batch, begun.file());
    } else {
      fail(
          Status.INVALID_ARGUMENT,
          "an import stream must start with metadata that has a 16-byte uuid, followed by batches");
      return;
    }
    call.request(1);
  }

  private void finish(Open<B> begun) throws IOException {
    String wrong = begun.kind().end(context, begun.file());
    if (wrong != null) {
      fail(Status.INVALID_ARGUMENT, wrong);
      return;
    }
    begun.kind().close();
    load.finish(name(begun.meta()), begun.file());
    isOver = true;
    call.onNext(messages.answer().apply(begun.meta()));
    call.onCompleted();
  }

  /// The local name of the file. Import tools give a Region's default and write files the same
  /// uuid.
  static String name(SSTMeta meta) {
    return HexFormat.of().formatHex(meta.getUuid().toByteArray())
        + (meta.getCfName().equals("write") ? RECORDS : "");
  }

  /// Whether the file is for the write column family.
  static boolean holdsRecords(String name) {
    return name.endsWith(RECORDS);
  }

  private void fail(Status status, String why) {
    if (!isOver) {
      abandon();
      call.onError(status.withDescription(why).asRuntimeException());
    }
  }

  private void abandon() {
    isOver = true;
    var begun = open;
    if (begun != null) {
      try (var _ = begun.kind()) {
        load.abandon(name(begun.meta()), begun.file());
      } catch (IOException _) {
        // The next start deletes it.
      }
    }
  }

  @Override
  public void onError(Throwable cancelled) {
    then(() -> {
      if (!isOver) {
        abandon();
      }
    });
  }

  @Override
  public void onCompleted() {
    then(() -> {
      var begun = open;
      if (begun == null) {
        fail(Status.INVALID_ARGUMENT, "the import stream was empty");
      } else if (!isOver) {
        finish(begun);
      }
    });
  }
}
