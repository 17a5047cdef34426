package dev.cairn.multiraft.transport.grpc;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Disk;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.multiraft.transport.Inbound;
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

/// The receiving side of the transport: implements `Raft`, `BatchRaft` and `Snapshot` of
/// `tikvpb.Tikv`.
///
/// Thread-safe. Messages are delivered on the gRPC thread. Snapshot chunks are written on a single
/// loop, with one chunk in flight per snapshot.
public final class RaftReceiver implements AutoCloseable {
  private final Inbound inbound;
  private final SnapshotLimits limits;
  private final Clock clock;
  private final Disk disk;
  private final Path root;
  private final Loop loop;
  private final AtomicLong received = new AtomicLong();
  private final AtomicInteger receiving = new AtomicInteger();

  /// Delivers messages to `inbound` and stores snapshot files under `root`, which it first clears
  /// of crash leftovers.
  public RaftReceiver(
      Inbound inbound, SnapshotLimits limits, Env env, Path root, Consumer<Throwable> onFatal)
      throws IOException {
    this.inbound = inbound;
    this.limits = limits;
    this.clock = env.clock();
    this.disk = env.disk();
    this.root = root;
    disk.deleteRecursively(root);
    disk.createDirectories(root);
    this.loop = env.loops().open("snap-recv", onFatal);
  }

  /// The number of snapshots being received.
  public int receiving() {
    return receiving.get();
  }

  /// `Tikv/BatchRaft`.
  public StreamObserver<BatchRaftMessage> batchRaft(StreamObserver<Done> answers) {
    return new Messages<>(answers) {
      @Override
      public void onNext(BatchRaftMessage batch) {
        batch.getMsgsList().forEach(RaftReceiver.this::deliver);
      }
    };
  }

  /// `Tikv/Raft`.
  public StreamObserver<RaftMessage> raft(StreamObserver<Done> answers) {
    return new Messages<>(answers) {
      @Override
      public void onNext(RaftMessage message) {
        deliver(message);
      }
    };
  }

  private void deliver(RaftMessage proto) {
    var message = MessageCodec.decode(proto, null);
    if (message != null) {
      inbound.deliver(message);
    }
  }

  private abstract static class Messages<T> implements StreamObserver<T> {
    private final StreamObserver<Done> answers;

    Messages(StreamObserver<Done> answers) {
      this.answers = answers;
    }

    @Override
    public void onError(Throwable failure) {
      // The sender sees the same error, reports it and reconnects.
    }

    @Override
    public void onCompleted() {
      answers.onNext(Done.getDefaultInstance());
      answers.onCompleted();
    }
  }

  /// `Tikv/Snapshot`.
  public StreamObserver<SnapshotChunk> snapshot(StreamObserver<Done> answers) {
    var call = (ServerCallStreamObserver<Done>) answers;
    if (!inbound.takesSnapshots()) {
      call.onError(
          Status.RESOURCE_EXHAUSTED
              .withDescription("the disk is almost full; try again later")
              .asRuntimeException());
      return new Refused();
    }
    if (receiving.incrementAndGet() > limits.receivingMax()) {
      receiving.decrementAndGet();
      call.onError(
          Status.RESOURCE_EXHAUSTED
              .withDescription(
                  limits.receivingMax() + " snapshots are already being received; try again later")
              .asRuntimeException());
      return new Refused();
    }
    call.disableAutoRequest();
    call.request(1);
    var directory = root.resolve(Long.toString(received.incrementAndGet()));
    var arrival = new SnapshotArrival(disk, directory, inbound, receiving::decrementAndGet);
    return new Chunks(call, arrival);
  }

  /// Passes one snapshot stream's events to the loop, and requests the next chunk after each write.
  private final class Chunks implements StreamObserver<SnapshotChunk> {
    private final ServerCallStreamObserver<Done> call;
    private final SnapshotArrival arrival;

    Chunks(ServerCallStreamObserver<Done> call, SnapshotArrival arrival) {
      this.call = call;
      this.arrival = arrival;
    }

    @Override
    public void onNext(SnapshotChunk chunk) {
      loop.execute(() -> {
        var refusal = arrival.add(chunk);
        if (refusal == null) {
          askForNext(chunk.getData().size());
        } else {
          call.onError(Status.DATA_LOSS.withDescription(refusal).asRuntimeException());
        }
      });
    }

    /// HTTP/2 flow control blocks the sender until then.
    private void askForNext(int bytes) {
      long wait = limits.pacer().nanosUntil(bytes, clock.monotonicNanos());
      if (wait > 0) {
        loop.schedule(Duration.ofNanos(wait), () -> call.request(1));
      } else {
        call.request(1);
      }
    }

    @Override
    public void onError(Throwable failure) {
      loop.execute(arrival::abort);
    }

    @Override
    public void onCompleted() {
      loop.execute(() -> {
        var refusal = arrival.complete();
        if (refusal == null) {
          call.onNext(Done.getDefaultInstance());
          call.onCompleted();
        } else {
          call.onError(Status.DATA_LOSS.withDescription(refusal).asRuntimeException());
        }
      });
    }
  }

  private static final class Refused implements StreamObserver<SnapshotChunk> {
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
