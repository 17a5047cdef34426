package dev.cairn.it.memory;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.cairn.it.cluster.RealCluster;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthGrpc;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import kvproto.kvrpcpb.Context;
import kvproto.pdpb.RequestHeader;
import org.jspecify.annotations.Nullable;

/// Calls any gRPC method of one server by its full name.
final class GrpcCaller {
  /// Reads a stream to its end.
  static final Predicate<Message> TO_THE_END = _ -> false;

  private final RealCluster servers;
  private final Supplier<Channel> channel;
  private @Nullable RequestHeader header;
  private @Nullable Context context;

  GrpcCaller(RealCluster servers, String address) {
    this.servers = servers;
    this.channel = () -> servers.channels().to(address);
  }

  /// The definition of a method such as `tikvpb.Tikv/KvGet`.
  @SuppressWarnings("unchecked") // all requests and responses are messages
  static MethodDescriptor<Message, Message> method(String name) {
    return (MethodDescriptor<Message, Message>)
        service(name.substring(0, name.indexOf('/'))).getMethods().stream()
            .filter(method -> method.getFullMethodName().equals(name))
            .findAny()
            .orElseThrow(() -> new AssertionError("no such method: " + name));
  }

  private static ServiceDescriptor service(String name) {
    if (name.equals(HealthGrpc.SERVICE_NAME)) {
      return HealthGrpc.getServiceDescriptor();
    }
    try {
      var stubs = Class.forName("kvproto." + name.replace("logbackup.", "logbackuppb.") + "Grpc");
      return (ServiceDescriptor) stubs.getMethod("getServiceDescriptor").invoke(null);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("no such service: " + name, e);
    }
  }

  static Message emptyRequest(String method) {
    return (Message)
        ((MethodDescriptor.PrototypeMarshaller<?>) method(method).getRequestMarshaller())
            .getMessagePrototype();
  }

  RequestHeader header() {
    if (header == null) {
      header = RealCluster.retrying("the cluster id", servers.pdView()::header);
    }
    return header;
  }

  /// The context of the store's only Region.
  Context context() {
    if (context == null) {
      var region = servers.pdView().regions().getFirst();
      context =
          Context.newBuilder()
              .setRegionId(region.getRegion().getId())
              .setRegionEpoch(region.getRegion().getRegionEpoch())
              .setPeer(region.getLeader())
              .build();
    }
    return context;
  }

  /// Sets the fields that name the cluster, the store and the Region, unless they are set.
  Message addressed(Message.Builder request) {
    for (var field : request.getDescriptorForType().getFields()) {
      var value = field.isRepeated() || request.hasField(field) ? null : address(field);
      if (value != null) {
        request.setField(field, value);
      }
    }
    return request.build();
  }

  private @Nullable Object address(FieldDescriptor field) {
    if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
      return switch (field.getMessageType().getFullName()) {
        case "kvrpcpb.Context" -> context();
        case "metapb.RegionEpoch" -> context().getRegionEpoch();
        case "pdpb.RequestHeader" -> header();
        default -> null;
      };
    }
    return switch (field.getName()) {
      case "cluster_id" -> header().getClusterId();
      case "region_id" -> context().getRegionId();
      case "store_id" -> context().getPeer().getStoreId();
      default -> null;
    };
  }

  Outcome call(String method, Message.Builder request) {
    return call(method, List.of(request), TO_THE_END);
  }

  /// Sends the requests, and reads responses until the call ends or one passes `isLast`.
  Outcome call(String method, List<? extends Message.Builder> requests, Predicate<Message> isLast) {
    return call(method, requests, isLast, RealCluster.DEADLINE);
  }

  Outcome call(
      String method,
      List<? extends Message.Builder> requests,
      Predicate<Message> isLast,
      Duration timeout) {
    var descriptor = method(method);
    var call = channel.get().newCall(descriptor, CallOptions.DEFAULT.withDeadlineAfter(timeout));
    var outcome = new Outcome();
    var ended = new CompletableFuture<Status>();
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(Message response) {
            if (!ended.isDone()) {
              outcome.add(response);
              if (isLast.test(response)) {
                ended.complete(Status.OK);
              }
            }
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            ended.complete(status);
          }
        },
        new Metadata());
    call.request(Integer.MAX_VALUE);
    requests.forEach(request -> call.sendMessage(addressed(request)));
    if (isLast.equals(TO_THE_END) || descriptor.getType().clientSendsOneMessage()) {
      call.halfClose();
    }
    outcome.end(ended.join());
    call.cancel("the test has read enough", null);
    return outcome;
  }
}
