package dev.cairn.pd.api.grpc;

import com.linecorp.armeria.common.grpc.protocol.StatusMessageEscaper;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.service.etcd.EtcdStore;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.meta_storagepb.GetRequest;

/// Denies reads of [PdPermissions#INSPECTED_ETCD_KEYS] to callers without that permission.
///
/// Only the member that a caller is connected to knows its role, and only the leader decodes the
/// request. So [AccessDecorator] marks the request with a header, which a follower forwards. A
/// caller that sets the header itself only loses rights.
final class EtcdReadInterceptor implements ServerInterceptor {
  /// Its value is the escaped message for a denial.
  static final String DENIAL_HEADER = "cairn-etcd-denial";

  private static final Metadata.Key<String> DENIAL =
      Metadata.Key.of(DENIAL_HEADER, Metadata.ASCII_STRING_MARSHALLER);

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    var denial = headers.get(DENIAL);
    var listener = next.startCall(call, headers);
    if (denial == null) {
      return listener;
    }
    var status = Status.PERMISSION_DENIED.withDescription(StatusMessageEscaper.unescape(denial));
    return new RefusingListener<>(call, listener, EtcdReadInterceptor::isRestricted, status);
  }

  /// Decides by the requested range, as etcd does, so that no answer silently lacks keys.
  private static boolean isRestricted(Object request) {
    return switch (request) {
      case RangeRequest range ->
          hasRestrictedKeys(EtcdStore.rangeOf(range.getKey(), range.getRangeEnd()));
      case GetRequest get -> hasRestrictedKeys(EtcdStore.rangeOf(get.getKey(), get.getRangeEnd()));
      default -> true;
    };
  }

  private static boolean hasRestrictedKeys(KeyRange range) {
    return PdPermissions.INSPECTED_ETCD_KEYS.stream().anyMatch(range::overlaps);
  }
}
