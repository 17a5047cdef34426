package dev.cairn.server.handler;

import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

/// Sees every request of the RPC table together with the name of its client. Thread-safe, and must
/// not block.
public interface ClientObserver {
  /// Refuses, changes and records nothing.
  ClientObserver NONE = new ClientObserver() {};

  /// Why the request must not run; null if it may.
  default @Nullable String refusal(String client, Rpc<?, ?, ?> rpc, Message request) {
    return null;
  }

  /// The response to send. It may have another error than `response`, but the same outcome.
  default <R extends Message> R explain(Message request, R response) {
    return response;
  }

  /// @param isRejected whether the store has refused or shed the request
  default void onResponse(String client, Message request, Message response, boolean isRejected) {}
}
