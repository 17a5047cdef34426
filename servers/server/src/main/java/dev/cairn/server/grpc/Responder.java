package dev.cairn.server.grpc;

import io.grpc.Status;

/// Delivers the result of one request to its client, as a unary call or as a command of
/// BatchCommands. Called on any thread; does not block.
interface Responder<R> {
  /// Whether the client has gone.
  boolean isCancelled();

  /// Fails the RPC and returns true if [UndeterminedCommits] forbids sending `response`.
  boolean failIfUndetermined(R response);

  /// Sends the response, then releases `held` bytes of the [ResponseMemoryQuota]. Returns false if
  /// there was no network memory for it.
  boolean send(R response, long held);

  /// Fails the RPC while the request may still take effect.
  void abort(Status status);

  /// Reports that the handler threw, possibly after it responded.
  void onException(RuntimeException bug, boolean isUnanswered);
}
