package dev.cairn.it.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;
import kvproto.etcdserverpb.LeaseLeasesResponse;
import kvproto.etcdserverpb.LeaseStatus;
import kvproto.etcdserverpb.LeaseTimeToLiveResponse;
import kvproto.etcdserverpb.ResponseHeader;

/// A unary etcd RPC that can be sent to either server.
record EtcdCall<Q extends Message, A extends Message>(MethodDescriptor<Q, A> method, Q request) {
  private static final long TIMEOUT_SECONDS = 20;

  /// Returns the response as text without the cluster id, member id and term, or the error's code
  /// and description.
  String send(Channel channel) {
    try {
      var options = CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      return text(ClientCalls.blockingUnaryCall(channel, method, options, request));
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode() + " " + e.getStatus().getDescription();
    }
  }

  static String text(Message response) {
    return comparable(response).toString();
  }

  private static Message comparable(Message response) {
    var comparable =
        switch (response) {
          case ResponseHeader header ->
              header.toBuilder().clearClusterId().clearMemberId().clearRaftTerm();
          // The servers are called at different times, and etcd does not order a lease's keys.
          case LeaseTimeToLiveResponse lease ->
              lease.toBuilder()
                  .setTTL(Long.signum(lease.getTTL()))
                  .clearKeys()
                  .addAllKeys(
                      lease.getKeysList().stream()
                          .sorted(ByteString.unsignedLexicographicalComparator())
                          .toList());
          case LeaseLeasesResponse leases ->
              leases.toBuilder()
                  .clearLeases()
                  .addAllLeases(
                      leases.getLeasesList().stream()
                          .sorted(Comparator.comparingLong(LeaseStatus::getID))
                          .toList());
          default -> response.toBuilder();
        };
    for (var field : response.getAllFields().keySet()) {
      if (field.getJavaType() == JavaType.MESSAGE) {
        if (field.isRepeated()) {
          for (int i = 0; i < comparable.getRepeatedFieldCount(field); i++) {
            comparable.setRepeatedField(
                field, i, comparable((Message) comparable.getRepeatedField(field, i)));
          }
        } else {
          comparable.setField(field, comparable((Message) comparable.getField(field)));
        }
      }
    }
    return comparable.build();
  }
}
