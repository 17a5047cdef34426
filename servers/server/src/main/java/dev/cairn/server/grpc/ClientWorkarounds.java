package dev.cairn.server.grpc;

import dev.cairn.server.handler.EncodedPairs;
import dev.cairn.server.handler.KeyPrefix;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.util.Set;
import java.util.function.Predicate;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.RawScanResponse;
import kvproto.kvrpcpb.ScanRequest;
import kvproto.kvrpcpb.ScanResponse;
import org.jspecify.annotations.Nullable;

/// Adapts unary responses for released TiKV clients that mishandle the normal ones. The headers of
/// their gRPC libraries identify them.
///
/// | client | method | its bug | so the store |
/// |---|---|---|---|
/// | client-rust 0.3, Python | RawScan | takes every error for data | fails the call |
/// | client-java | KvScan in API V2 | leaves the keyspace in the keys | removes the keyspace |
final class ClientWorkarounds {
  private static final Metadata.Key<String> USER_AGENT =
      Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> ACCEPT_ENCODING =
      Metadata.Key.of("grpc-accept-encoding", Metadata.ASCII_STRING_MARSHALLER);

  /// The private copies of gRPC in tikv-client-java 3.2 to 3.3.5.
  private static final Set<String> CLIENT_JAVA_AGENTS =
      Set.of("grpc-java-netty/1.38.0", "grpc-java-netty/1.48.0");

  private ClientWorkarounds() {}

  /// Returns a method that needs no workaround unchanged.
  static <Q, R> ServerMethodDefinition<Q, R> addTo(ServerMethodDefinition<Q, R> method) {
    return switch (String.valueOf(method.getMethodDescriptor().getBareMethodName())) {
      case "RawScan" -> adaptFor(ClientWorkarounds::isOldClientRust, method);
      case "KvScan" -> adaptFor(ClientWorkarounds::isClientJava, method);
      default -> method;
    };
  }

  private static <Q, R> ServerMethodDefinition<Q, R> adaptFor(
      Predicate<Metadata> isAffected, ServerMethodDefinition<Q, R> method) {
    var handler = method.getServerCallHandler();
    return method.withServerCallHandler((call, headers) ->
        isAffected.test(headers)
            ? new AdaptedCall<>(call).start(handler, headers)
            : handler.startCall(call, headers));
  }

  /// Version 0.4, which retries a raw scan after a Region error, is the first to accept gzip.
  private static boolean isOldClientRust(Metadata headers) {
    return String.valueOf(headers.get(USER_AGENT)).startsWith("tonic/")
        && !headers.containsKey(ACCEPT_ENCODING);
  }

  private static boolean isClientJava(Metadata headers) {
    return CLIENT_JAVA_AGENTS.contains(String.valueOf(headers.get(USER_AGENT)));
  }

  /// A refusal is always repeated in the Region error.
  private static Status statusOf(RawScanResponse scan) {
    if (!scan.hasRegionError()) {
      return Status.OK;
    }
    var error = scan.getRegionError();
    return error.hasRaftEntryTooLarge()
        ? Status.FAILED_PRECONDITION.withDescription(error.getMessage())
        : Status.ABORTED.withDescription(
            error.getMessage()
                + "; this client does not update its routes in a raw scan, so connect again and repeat the scan");
  }

  private static ScanResponse withoutKeyspace(ScanResponse scan) {
    var changed = EncodedPairs.decode(scan).toBuilder();
    for (var pair : changed.getPairsBuilderList()) {
      if (!pair.hasError()) {
        pair.setKey(pair.getKey().substring(KeyPrefix.KEYSPACE_BYTES));
      }
    }
    return changed.build();
  }

  /// A call of an affected client.
  private static final class AdaptedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private volatile @Nullable Q request;
    private volatile Status outcome = Status.OK;

    AdaptedCall(ServerCall<Q, R> call) {
      super(call);
    }

    Listener<Q> start(ServerCallHandler<Q, R> handler, Metadata headers) {
      return new SimpleForwardingServerCallListener<>(handler.startCall(this, headers)) {
        @Override
        public void onMessage(Q message) {
          request = message;
          super.onMessage(message);
        }
      };
    }

    @Override
    @SuppressWarnings("unchecked") // a ScanResponse is replaced by another
    public void sendMessage(R response) {
      if (response instanceof RawScanResponse scan) {
        outcome = statusOf(scan);
      }
      if (response instanceof ScanResponse scan && isInKeyspace()) {
        super.sendMessage((R) withoutKeyspace(scan));
      } else if (outcome.isOk()) {
        super.sendMessage(response);
      }
    }

    private boolean isInKeyspace() {
      return request instanceof ScanRequest scan
          && scan.getContext().getApiVersion() == APIVersion.V2;
    }

    @Override
    public void close(Status status, Metadata trailers) {
      super.close(status.isOk() ? outcome : status, trailers);
    }
  }
}
