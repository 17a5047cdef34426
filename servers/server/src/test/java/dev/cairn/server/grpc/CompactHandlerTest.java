package dev.cairn.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Compaction;
import dev.cairn.engine.ForwardingEngine;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import kvproto.debugpb.CompactRequest;
import kvproto.debugpb.CompactResponse;
import kvproto.debugpb.DB;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// `Debug.Compact` on an engine whose compactions last until the test ends them.
@Timeout(120)
final class CompactHandlerTest {
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final List<CompletableFuture<Boolean>> compactions = new CopyOnWriteArrayList<>();
  private final CompactHandler handler =
      new CompactHandler(
          new PausedEngine(), SystemEnv.create().loops().pool("compact", 1, 1, failures::add));

  @AfterEach
  void close() {
    handler.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void aSecondCallIsAbortedUntilTheFirstIsOver() {
    var first = call(request());
    assertThat(call(request()).status.join().getCode()).isEqualTo(Status.Code.ABORTED);
    assertThat(first.status).isNotDone();
    compactions.getFirst().complete(true);
    assertThat(first.status.join().isOk()).isTrue();
    var third = call(request());
    compactions.getLast().complete(true);
    assertThat(third.status.join().isOk()).isTrue();
  }

  @Test
  void cancellingTheCallCancelsTheCompaction() {
    call(request()).onCancel.run();
    assertThat(compactions.getFirst()).isCompletedWithValue(false);
  }

  @Test
  void aStoppingStoreDoesNotWaitForTheCompaction() {
    var running = call(request());
    handler.close();
    assertThat(running.status.join().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
  }

  @Test
  void badRequestsAreRefusedWithTheirCause() {
    var key = ByteString.copyFromUtf8("k");
    assertRefused(request().setCf("data"), "unknown column family 'data'");
    assertRefused(request().setDb(DB.RAFT), "db must be KV");
    assertRefused(request().setThreads(-1), "threads must be at most 64");
    assertRefused(request().setBottommostLevelCompactionValue(9), "unknown bottommost");
    assertRefused(request().setFromKey(key).setToKey(key), "from_key must be less than to_key");
    assertRefused(request().setFromKey(ByteString.copyFrom(new byte[70_000])), "must not exceed");
    assertThat(compactions).isEmpty();
  }

  private void assertRefused(CompactRequest.Builder request, String cause) {
    var status = call(request).status.join();
    assertThat(status.getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    assertThat(status.getDescription()).contains(cause);
  }

  private static CompactRequest.Builder request() {
    return CompactRequest.newBuilder().setDb(DB.KV).setCf("write");
  }

  private Call call(CompactRequest.Builder request) {
    var call = new Call();
    handler.handle(request.build(), call);
    return call;
  }

  private final class PausedEngine extends ForwardingEngine {
    PausedEngine() {
      super(new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL));
    }

    @Override
    public Compaction compaction(ColumnFamily family, KeyRange range, Compaction.Options options) {
      var result = new CompletableFuture<Boolean>();
      compactions.add(result);
      return new Compaction() {
        @Override
        public boolean run() {
          return result.join();
        }

        @Override
        public void cancel() {
          result.complete(false);
        }
      };
    }
  }

  private static final class Call extends ServerCallStreamObserver<CompactResponse> {
    private final CompletableFuture<Status> status = new CompletableFuture<>();
    private Runnable onCancel = () -> {};

    @Override
    public void onNext(CompactResponse response) {}

    @Override
    public void onError(Throwable failure) {
      status.complete(Status.fromThrowable(failure));
    }

    @Override
    public void onCompleted() {
      status.complete(Status.OK);
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {
      onCancel = handler;
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void setCompression(String compression) {}

    @Override
    public void setOnReadyHandler(Runnable handler) {}

    @Override
    public void disableAutoInboundFlowControl() {}

    @Override
    public void request(int count) {}

    @Override
    public void setMessageCompression(boolean enable) {}
  }
}
