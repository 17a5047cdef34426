package dev.cairn.multiraft.poll;

/// A state machine driven by a [Poller]. All methods are called on the poller's thread.
///
/// @param <M> the message type
public interface Actor<M> {
  /// Handles one message. Follow-up work may be deferred to [#endTurn].
  void receive(M message);

  /// Called after a batch of messages or a tick, to do the deferred work.
  void endTurn();

  /// Called once per tick interval; [#endTurn] follows.
  void tick();
}
