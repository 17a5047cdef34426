package dev.cairn.rpc.placement;

import io.grpc.MethodDescriptor;
import java.util.function.Function;
import kvproto.pdpb.RequestHeader;
import kvproto.pdpb.ResponseHeader;

/// A unary call to PD.
///
/// @param method the gRPC method
/// @param request builds the request for each attempt, because the header carries the cluster id
/// @param header extracts the header from a response
public record PdCall<Q, R>(
    MethodDescriptor<Q, R> method,
    Function<RequestHeader, Q> request,
    Function<R, ResponseHeader> header) {
  /// A call of PD's etcd API, whose messages have no PD headers.
  public static <Q, R> PdCall<Q, R> etcd(MethodDescriptor<Q, R> method, Q request) {
    return new PdCall<>(method, header -> request, response -> ResponseHeader.getDefaultInstance());
  }

  String name() {
    String bare = method.getBareMethodName();
    return bare == null ? method.getFullMethodName() : bare;
  }
}
