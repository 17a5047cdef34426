package dev.cairn.server.grpc;

import dev.cairn.server.grpc.access.StorePermissions;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Limits the network memory of partly received messages on clients' streams. Flow control does
/// not, because gRPC extends the window while it waits for the rest of a message.
///
/// A stream that passes the limit is ended with all its requests, so the limit is generous: it only
/// keeps buffers for the other connections. Thread-safe.
final class StreamMemoryInterceptor extends ServerStreamTracer.Factory
    implements ServerInterceptor {
  /// The start of a message is not counted, so large messages cannot keep out small ones.
  private static final long UNCOUNTED_BYTES = 64 << 10;

  private static final Context.Key<Arrival> ARRIVAL = Context.key("stream arrival");
  private static final ServerStreamTracer UNTRACED = new ServerStreamTracer() {};

  private final long bytesMax;
  private final ConnectionTracker connections;
  private final AtomicLong heldBytes = new AtomicLong();

  /// The full names of the methods that are limited.
  private final Set<String> streamMethods;

  StreamMemoryInterceptor(
      long bytesMax, ConnectionTracker connections, List<ServerServiceDefinition> services) {
    this.bytesMax = bytesMax;
    this.connections = connections;
    this.streamMethods =
        services.stream()
            .flatMap(service -> service.getMethods().stream())
            .map(method -> method.getMethodDescriptor())
            .filter(method -> method.getType() != MethodType.UNARY)
            .map(method -> method.getFullMethodName())
            .filter(name -> !StorePermissions.isForMembers(name))
            .collect(Collectors.toUnmodifiableSet());
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return streamMethods.contains(method) ? new Arrival() : UNTRACED;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    var arrival = ARRIVAL.get();
    if (arrival == null) {
      return next.startCall(call, headers);
    }
    var refusable = new RefusableCall<>(call, connections);
    arrival.onRefused = refusable::refuse;
    return refusable.listener(next.startCall(refusable, headers));
  }

  /// Counts the message that is arriving on one stream. Runs on the connection's thread, except for
  /// [#streamClosed].
  private final class Arrival extends ServerStreamTracer {
    private final AtomicLong counted = new AtomicLong();
    private volatile @Nullable Consumer<Status> onRefused;
    private long receivedBytes;

    @Override
    public Context filterContext(Context context) {
      return context.withValue(ARRIVAL, this);
    }

    @Override
    public void inboundWireSize(long bytes) {
      receivedBytes += bytes;
      var refuse = onRefused;
      if (refuse == null || receivedBytes <= UNCOUNTED_BYTES) {
        return;
      }
      counted.addAndGet(bytes);
      boolean isOverLimit = heldBytes.addAndGet(bytes) > bytesMax;
      if (isOverLimit || onRefused == null) {
        stop();
      }
      if (isOverLimit) {
        refuse.accept(
            Status.RESOURCE_EXHAUSTED.withDescription(
                "partly received stream messages have reached their memory limit of %d bytes; retry later"
                    .formatted(bytesMax)));
      }
    }

    @Override
    public void inboundMessageRead(int number, long wireBytes, long uncompressedBytes) {
      if (receivedBytes > UNCOUNTED_BYTES) {
        release();
      }
      receivedBytes = 0;
    }

    @Override
    public void streamClosed(Status status) {
      stop();
    }

    private void stop() {
      onRefused = null;
      release();
    }

    private void release() {
      heldBytes.addAndGet(-counted.getAndSet(0));
    }
  }
}
