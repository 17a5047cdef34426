package dev.cairn.it.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import kvproto.tikvpb.BatchCommandsRequest;
import kvproto.tikvpb.BatchCommandsRequest.Request;
import kvproto.tikvpb.BatchCommandsResponse;
import kvproto.tikvpb.BatchCommandsResponse.Response;
import kvproto.tikvpb.TikvGrpc;

/// Makes gRPC calls without knowing their types.
final class Calls {
  private Calls() {}

  private static CallOptions options() {
    return CallOptions.DEFAULT.withDeadlineAfter(
        RolesFixture.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  /// Sends an empty message to any method. Returns the first response's bytes as text, or else the
  /// call's status.
  static String sendEmpty(Channel channel, String method) {
    var call =
        channel.newCall(
            MethodDescriptor.newBuilder(new Bytes(), new Bytes())
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .setFullMethodName(method)
                .build(),
            options());
    var outcome = new CompletableFuture<String>();
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(String message) {
            outcome.complete(message);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            outcome.complete(status.getCode() + " " + status.getDescription());
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage("");
    call.halfClose();
    var result = outcome.join();
    call.cancel("one response is enough", null);
    return result;
  }

  /// Sends a request to the store's unary method that takes its type.
  @SuppressWarnings("unchecked") // all requests and responses are messages
  static Message unary(Channel channel, Message request) {
    var method =
        TikvGrpc.getServiceDescriptor().getMethods().stream()
            .filter(candidate ->
                candidate.getRequestMarshaller()
                        instanceof MethodDescriptor.PrototypeMarshaller<?> known
                    && known.getMessageClass().isInstance(request))
            .findFirst()
            .orElseThrow();
    return ClientCalls.blockingUnaryCall(
        channel, (MethodDescriptor<Message, Message>) method, options(), request);
  }

  /// Sends the commands in one message of BatchCommands and returns their responses in order.
  static List<Response> batch(Channel channel, List<? extends Message> commands) {
    var batch = BatchCommandsRequest.newBuilder();
    for (var command : commands) {
      var field =
          Request.getDescriptor().getFields().stream()
              .filter(
                  candidate -> candidate.getMessageType().equals(command.getDescriptorForType()))
              .findFirst()
              .orElseThrow();
      batch
          .addRequestIds(batch.getRequestsCount())
          .addRequests(Request.newBuilder().setField(field, command));
    }
    var responses = new TreeMap<Long, Response>();
    var closed = new CompletableFuture<Status>();
    var call = channel.newCall(TikvGrpc.getBatchCommandsMethod(), options());
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(BatchCommandsResponse message) {
            for (int i = 0; i < message.getResponsesCount(); i++) {
              responses.put(message.getRequestIds(i), message.getResponses(i));
            }
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            closed.complete(status);
          }
        },
        new Metadata());
    call.request(commands.size());
    call.sendMessage(batch.build());
    call.halfClose();
    if (!closed.join().isOk()) {
      throw closed.join().asRuntimeException();
    }
    return List.copyOf(responses.values());
  }

  /// Maps each byte to one character.
  private static final class Bytes implements MethodDescriptor.Marshaller<String> {
    @Override
    public InputStream stream(String value) {
      return new ByteArrayInputStream(value.getBytes(ISO_8859_1));
    }

    @Override
    public String parse(InputStream stream) {
      try {
        return new String(stream.readAllBytes(), ISO_8859_1);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
