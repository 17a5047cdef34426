package dev.cairn.server.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.cairn.net.limit.MessageLimit;
import dev.cairn.server.grpc.access.StorePermissions;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/// Limits the heap that decoding takes, which comes before any quota sees a request. A large or
/// compressed request is checked against a [MessageLimit] first, and the largest are decoded one at
/// a time.
///
/// gRPC reports every exception of a marshaller as UNKNOWN, without its text. So the marshaller
/// returns an empty message and leaves the status for this interceptor, which gRPC calls next on
/// the same thread. Thread-safe.
final class RequestDecoding implements ServerInterceptor {
  /// A request up to this size is harmless whatever it holds.
  private static final int UNCHECKED_BYTES_MAX = 32 << 10;

  /// Requests that take up to this share of the limit are decoded concurrently.
  private static final int CONCURRENT_SHARES = 8;

  private static final ThreadLocal<@Nullable Status> REFUSAL = new ThreadLocal<>();

  private final MessageLimit limit;
  private final ConnectionTracker connections;
  private final Object largeRequestLock = new Object();

  RequestDecoding(MessageLimit limit, ConnectionTracker connections) {
    this.limit = limit;
    this.connections = connections;
  }

  /// A copy of `service` whose requests are checked, except those between stores. The server must
  /// have this as its outermost interceptor.
  ServerServiceDefinition checked(ServerServiceDefinition service) {
    var copy = ServerServiceDefinition.builder(service.getServiceDescriptor().getName());
    service.getMethods().forEach(method -> copy.addMethod(checked(method)));
    return copy.build();
  }

  private <Q, R> ServerMethodDefinition<Q, R> checked(ServerMethodDefinition<Q, R> definition) {
    var method = definition.getMethodDescriptor();
    var name = method.getFullMethodName();
    if (!StorePermissions.isForMembers(name)
        && method.getRequestMarshaller() instanceof PrototypeMarshaller<Q> plain
        && plain.getMessagePrototype() instanceof Message empty) {
      var marshaller = new CheckingMarshaller<>(name, plain, empty);
      return ServerMethodDefinition.create(
          method.toBuilder(marshaller, method.getResponseMarshaller()).build(),
          definition.getServerCallHandler());
    }
    return definition;
  }

  private final class CheckingMarshaller<Q> implements PrototypeMarshaller<Q> {
    private final String method;
    private final PrototypeMarshaller<Q> plain;
    private final Message empty;

    CheckingMarshaller(String method, PrototypeMarshaller<Q> plain, Message empty) {
      this.method = method;
      this.plain = plain;
      this.empty = empty;
    }

    @Override
    public Q parse(InputStream stream) {
      try {
        return stream instanceof KnownLength && stream.markSupported()
            ? parsePlain(stream)
            : parseCompressed(stream);
      } catch (StatusRuntimeException refused) {
        REFUSAL.set(refused.getStatus());
        return getMessagePrototype();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private Q parsePlain(InputStream stream) throws IOException {
      if (stream.available() <= UNCHECKED_BYTES_MAX) {
        return plain.parse(stream);
      }
      stream.mark(Integer.MAX_VALUE);
      long heapBytes = limit.measure(method, empty.getDescriptorForType(), stream);
      stream.reset();
      if (heapBytes <= limit.heapBytesMax() / CONCURRENT_SHARES) {
        return plain.parse(stream);
      }
      synchronized (largeRequestLock) {
        return plain.parse(stream);
      }
    }

    private Q parseCompressed(InputStream stream) throws IOException {
      var head = ByteString.copyFrom(stream.readNBytes(UNCHECKED_BYTES_MAX));
      if (head.size() < UNCHECKED_BYTES_MAX) {
        return plain.parse(head.newInput());
      }
      synchronized (largeRequestLock) {
        // gRPC's stream throws once it passes the message limit.
        var whole = head.concat(ByteString.readFrom(stream));
        var _ = limit.measure(method, empty.getDescriptorForType(), whole.newInput());
        return plain.parse(whole.newInput());
      }
    }

    @Override
    public InputStream stream(Q message) {
      return plain.stream(message);
    }

    @Override
    public Q getMessagePrototype() {
      return getMessageClass().cast(empty);
    }

    @Override
    public Class<Q> getMessageClass() {
      return plain.getMessageClass();
    }
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    var refusable = new RefusableCall<>(call, connections);
    var listener = refusable.listener(next.startCall(refusable, headers));
    return new SimpleForwardingServerCallListener<>(listener) {
      @Override
      public void onMessage(Q message) {
        var refusal = REFUSAL.get();
        if (refusal == null) {
          super.onMessage(message);
        } else {
          REFUSAL.remove();
          refusable.refuse(refusal);
        }
      }
    };
  }
}
