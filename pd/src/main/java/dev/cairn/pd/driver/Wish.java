package dev.cairn.pd.driver;

import dev.cairn.pd.operator.Order;
import java.util.List;

/// A client request over several Regions, which [Pursuit] runs in rounds. A round tries each Region
/// once.
///
/// Not thread-safe.
public sealed interface Wish permits SplitWish, ScatterWish {
  /// Updates the progress and starts the operators that can start. Returns the commands to send.
  List<Order> pursue();

  boolean isDone();

  /// Whether this round still has operators to wait for.
  boolean isUnderWay();

  /// Starts a new round, in which failed Regions are retried.
  void newRound();

  /// The finished percentage.
  int percentage();
}
