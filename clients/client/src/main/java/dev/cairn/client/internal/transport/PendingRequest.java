package dev.cairn.client.internal.transport;

import dev.cairn.client.internal.transport.SendOutcome.Outcome;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import kvproto.tikvpb.BatchCommandsRequest.Request;
import kvproto.tikvpb.BatchCommandsResponse.Response;
import org.jspecify.annotations.Nullable;

/// A request that has no result yet. After its creation it is confined to the loop of its
/// connection.
///
/// @param <Q> the request type
/// @param <R> the response type
final class PendingRequest<Q, R> {
  /// Larger requests get their own RPC. They would delay the others, and one that exceeds the
  /// message size limit of the store would end the stream.
  private static final int BATCHED_BYTES_MAX = 256 << 10;

  final CompletableFuture<SendOutcome<R>> result = new CompletableFuture<>();
  final MethodDescriptor<Q, R> method;
  final Q request;
  final long permit;
  final long timeoutNanos;
  final long deadlineNanos;

  /// Null for a request that gets its own RPC.
  final @Nullable Request envelope;

  private final @Nullable BatchCommand<Q, R> command;

  long id;
  boolean isSent;
  private long unsentAtNanos;

  /// The RPC of its own, once started.
  @Nullable UnaryCall<Q, R> call;

  PendingRequest(
      MethodDescriptor<Q, R> method, Q request, long permit, long timeoutNanos, long nowNanos) {
    this.method = method;
    this.request = request;
    this.permit = permit;
    this.timeoutNanos = timeoutNanos;
    this.deadlineNanos = nowNanos + timeoutNanos;
    this.unsentAtNanos = nowNanos;
    this.command = BatchCommand.of(method);
    var wrapped = command == null ? null : command.wrap(request);
    this.envelope =
        wrapped != null && wrapped.getSerializedSize() <= BATCHED_BYTES_MAX ? wrapped : null;
  }

  /// The part of its store's silence that this request can have waited through since it was sent. A
  /// slow handshake is silence too, and the request is sent only when that has ended. Call it at
  /// each check of a silent store.
  Duration silenceSinceSent(Duration silence, long nowNanos) {
    if (!isSent) {
      unsentAtNanos = nowNanos;
    }
    return Duration.ofNanos(Math.min(silence.toNanos(), nowNanos - unsentAtNanos));
  }

  boolean isRaw() {
    return command != null && command.isRaw();
  }

  void complete(Response response) {
    // A store sends an empty response after an internal error. Its default values would pass for a
    // success.
    if (command == null
        || envelope == null
        || response.getCmdCase().getNumber() != envelope.getCmdCase().getNumber()) {
      fail("the store sent an empty response; see its log");
    } else {
      result.complete(SendOutcome.of(command.getter().apply(response)));
    }
  }

  void fail(String reason) {
    result.complete(SendOutcome.failed(isSent ? Outcome.NO_RESPONSE : Outcome.NOT_SENT, reason));
  }

  void reject(String reason, Status status) {
    result.complete(new SendOutcome<>(Outcome.REJECTED, null, reason, status.asException()));
  }
}
