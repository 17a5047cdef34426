package dev.cairn.client.internal.transport;

import com.google.protobuf.Message;
import kvproto.kvrpcpb.Context;
import kvproto.metapb.Peer;
import org.jspecify.annotations.Nullable;

/// The routing fields that all requests to Regions and all their responses have in common.
final class MessageFields {
  private static final int CONTEXT_NUMBER = 1;

  private MessageFields() {}

  /// The context of a request; empty if it has none.
  static <Q> Context context(Q request) {
    if (request instanceof Message message) {
      var field = message.getDescriptorForType().findFieldByNumber(CONTEXT_NUMBER);
      if (field != null && message.getField(field) instanceof Context context) {
        return context;
      }
    }
    return Context.getDefaultInstance();
  }

  /// A copy of a request with a context, for another peer.
  @SuppressWarnings("unchecked") // a message's builder builds the same type
  static <Q> Q withPeer(Q request, Peer peer) {
    var message = (Message) request;
    var field = message.getDescriptorForType().findFieldByNumber(CONTEXT_NUMBER);
    var context = context(request).toBuilder().setPeer(peer).build();
    return (Q) message.toBuilder().setField(field, context).build();
  }

  /// Whether there is a response, and it has no Region error.
  static <R> boolean isServed(@Nullable R response) {
    if (!(response instanceof Message message)) {
      return false;
    }
    var field = message.getDescriptorForType().findFieldByName("region_error");
    return field != null && !message.hasField(field);
  }
}
