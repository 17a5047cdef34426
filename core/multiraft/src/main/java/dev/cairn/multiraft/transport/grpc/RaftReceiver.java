package dev.cairn.multiraft.transport.grpc;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Disk;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.TransportListener;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import kvproto.raft_serverpb.Done;
import kvproto.raft_serverpb.RaftMessage;
import kvproto.raft_serverpb.SnapshotChunk;
import kvproto.tikvpb.BatchRaftMessage;
import org.jspecify.annotations.Nullable;

/// The receiving side of the transport: implements `Raft`, `BatchRaft` and `Snapshot` of
/// `tikvpb.Tikv`.
///
/// A stream that is meant for another [Recipient] fails, so that its sender looks up the address
/// again.
///
/// Thread-safe. Messages are delivered on the gRPC thread. Snapshot chunks are written on a single
/// loop, with one chunk in flight per snapshot.
public final class RaftReceiver implements AutoCloseable {
  private final Recipient recipient;
  private final TransportListener inbound;
  private final SnapshotLimits limits;
  private final Clock clock;
  private final Disk disk;
  private final Path root;
  private final Loop loop;
  private final AtomicLong snapshotSequence = new AtomicLong();
  private final AtomicInteger receiving = new AtomicInteger();

  /// Delivers messages to `inbound` and stores snapshot files under `root`, which it first clears
  /// of crash leftovers.
  public RaftReceiver(
      Recipient recipient,
      TransportListener inbound,
      SnapshotLimits limits,
      Env env,
      Path root,
      Consumer<Throwable> onFatal)
      throws IOException {
    this.recipient = recipient;
    this.inbound = inbound;
    this.limits = limits;
    this.clock = env.clock();
    this.disk = env.disk();
    this.root = root;
    disk.deleteRecursively(root);
    disk.createDirectories(root);
    this.loop = env.loops().open("snap-recv", onFatal);
  }

  /// `Tikv/BatchRaft`.
  public StreamObserver<BatchRaftMessage> batchRaft(StreamObserver<Done> responses) {
    return new MessageObserver<>(responses) {
      @Override
      public void onNext(BatchRaftMessage batch) {
        failWith(recipient.checkCluster(batch.getCairnClusterId()));
        batch.getMsgsList().forEach(this::deliver);
      }
    };
  }

  /// `Tikv/Raft`.
  public StreamObserver<RaftMessage> raft(StreamObserver<Done> responses) {
    return new MessageObserver<>(responses) {
      @Override
      public void onNext(RaftMessage message) {
        deliver(message);
      }
    };
  }

  private abstract class MessageObserver<T> implements StreamObserver<T> {
    private final StreamObserver<Done> responses;
    private boolean failed;

    MessageObserver(StreamObserver<Done> responses) {
      this.responses = responses;
    }

    /// The listener also gets the first message for another store, and discards it: PD notices a
    /// removed member by it.
    final void deliver(RaftMessage proto) {
      if (failed) {
        return;
      }
      var message = MessageCodec.decode(proto, null);
      if (message != null) {
        inbound.deliver(message);
        failWith(recipient.checkStore(proto));
      }
    }

    final void failWith(@Nullable Status error) {
      if (error != null && !failed) {
        failed = true;
        responses.onError(error.asRuntimeException());
      }
    }

    @Override
    public void onError(Throwable failure) {
      // The sender sees the same error, reports it and reconnects.
    }

    @Override
    public void onCompleted() {
      if (!failed) {
        responses.onNext(Done.getDefaultInstance());
        responses.onCompleted();
      }
    }
  }

  /// `Tikv/Snapshot`.
  public StreamObserver<SnapshotChunk> snapshot(StreamObserver<Done> responses) {
    var call = (ServerCallStreamObserver<Done>) responses;
    if (receiving.incrementAndGet() > limits.receivingMax()) {
      receiving.decrementAndGet();
      call.onError(
          Status.RESOURCE_EXHAUSTED
              .withDescription(
                  limits.receivingMax() + " snapshots are already being received; try again later")
              .asRuntimeException());
      return new DiscardingObserver();
    }
    call.disableAutoRequest();
    call.request(1);
    var directory = root.resolve(Long.toString(snapshotSequence.incrementAndGet()));
    var receiver = new SnapshotReceiver(disk, directory, inbound, receiving::decrementAndGet);
    return new ChunkObserver(call, receiver);
  }

  /// Passes one snapshot stream's events to the loop, and requests the next chunk after each write.
  private final class ChunkObserver implements StreamObserver<SnapshotChunk> {
    private final ServerCallStreamObserver<Done> call;
    private final SnapshotReceiver receiver;

    /// Confined to the loop.
    private boolean hasFailed;

    ChunkObserver(ServerCallStreamObserver<Done> call, SnapshotReceiver receiver) {
      this.call = call;
      this.receiver = receiver;
    }

    @Override
    public void onNext(SnapshotChunk chunk) {
      var mismatch = chunk.hasMessage() ? checkHeader(chunk) : null;
      if (mismatch != null) {
        loop.execute(() -> {
          receiver.abort();
          fail(mismatch);
        });
        return;
      }
      loop.execute(() -> {
        var error = receiver.add(chunk);
        if (error == null) {
          requestNextChunk(chunk.getData().size());
        } else {
          fail(Status.DATA_LOSS.withDescription(error));
        }
      });
    }

    private void fail(Status status) {
      hasFailed = true;
      call.onError(status.asRuntimeException());
    }

    private @Nullable Status checkHeader(SnapshotChunk first) {
      var error = checkRecipient(first);
      boolean accepts =
          MessageCodec.decode(first.getMessage(), null) instanceof GroupMessage.EntryFiles files
              ? inbound.acceptsFiles(files.group())
              : inbound.acceptsSnapshots();
      return error != null || accepts
          ? error
          : Status.RESOURCE_EXHAUSTED.withDescription(
              "the disk is almost full or has a corrupt file; try again later");
    }

    private @Nullable Status checkRecipient(SnapshotChunk first) {
      var error = recipient.checkCluster(first.getCairnClusterId());
      return error == null ? recipient.checkStore(first.getMessage()) : error;
    }

    /// HTTP/2 flow control blocks the sender until then.
    private void requestNextChunk(int bytes) {
      long wait =
          receiver.isSnapshot() ? limits.rateLimiter().reserve(bytes, clock.monotonicNanos()) : 0;
      if (wait > 0) {
        loop.schedule(Duration.ofNanos(wait), () -> call.request(1));
      } else {
        call.request(1);
      }
    }

    @Override
    public void onError(Throwable failure) {
      loop.execute(receiver::abort);
    }

    @Override
    public void onCompleted() {
      loop.execute(() -> {
        if (hasFailed) {
          return;
        }
        var error = receiver.complete();
        if (error == null) {
          call.onNext(Done.getDefaultInstance());
          call.onCompleted();
        } else {
          fail(Status.DATA_LOSS.withDescription(error));
        }
      });
    }
  }

  private static final class DiscardingObserver implements StreamObserver<SnapshotChunk> {
    @Override
    public void onNext(SnapshotChunk chunk) {}

    @Override
    public void onError(Throwable failure) {}

    @Override
    public void onCompleted() {}
  }

  @Override
  public void close() {
    loop.close();
  }
}
