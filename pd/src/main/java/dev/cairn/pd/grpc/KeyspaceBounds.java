package dev.cairn.pd.grpc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.driver.Driver;
import dev.cairn.pd.driver.Pursuit;
import dev.cairn.pd.driver.SplitWish;
import dev.cairn.pd.label.LabelRule;
import dev.cairn.pd.operator.Order;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Splits Regions at keyspace boundaries, as upstream PD does, because clients scan until a Region
/// ends where their keyspace does. The split happens when a keyspace is first loaded; a Region
/// label rule then prevents merges across the boundaries.
///
/// @param orders sends scheduling commands to Region leaders immediately
/// @param loop polls the progress of the splits
record KeyspaceBounds(Driver driver, Consumer<List<Order>> orders, Clock clock, Loop loop) {
  /// Below the clients' timeout of two seconds.
  private static final Duration PATIENCE = Duration.ofMillis(1_500);

  private static final int RETRIES = 4;

  /// Whether the label rule exists, or the cluster is not bootstrapped and has no Region to split.
  boolean areKept(int keyspace) {
    return !driver.isBootstrapped()
        || driver.scheduling(scheduling -> scheduling.labels().rule(rule(keyspace)) != null);
  }

  /// Adds the label rule, blocking on its commit, and starts the splits. Runs `done` once, when
  /// they finish or time out.
  void keep(int keyspace, Runnable done) {
    var ranges = List.of(range('r', keyspace), range('x', keyspace));
    var label =
        new LabelRule.Label("id", Integer.toString(keyspace), clock.wallMillis(), Duration.ZERO);
    driver.scheduling(scheduling -> {
      scheduling
          .labels()
          .change(List.of(), List.of(new LabelRule(rule(keyspace), 0, List.of(label), ranges)));
      return true;
    });
    var keys = ranges.stream().flatMap(range -> List.of(range.start(), range.end()).stream());
    long until = clock.monotonicNanos() + PATIENCE.toNanos();
    Pursuit.begin(
        loop,
        orders,
        new SplitWish(driver, keys.toList()),
        RETRIES,
        new Pursuit.Client() {
          @Override
          public boolean isGone() {
            boolean isLate = clock.monotonicNanos() - until > 0;
            if (isLate) {
              done.run();
            }
            return isLate;
          }

          @Override
          public void ended() {
            done.run();
          }

          @Override
          public void failed(CairnException cause) {
            // The label rule makes the next leader finish the splits.
            done.run();
          }
        });
  }

  private static String rule(int keyspace) {
    return "keyspaces/" + keyspace;
  }

  /// A keyspace's key range for raw ('r') or transactional ('x') data.
  private static KeyRange range(char mode, int keyspace) {
    return new KeyRange(bound(mode, keyspace), bound(mode, keyspace + 1));
  }

  private static Key bound(char mode, int keyspace) {
    byte[] prefix = ByteBuffer.allocate(Integer.BYTES).putInt(mode << 24 | keyspace).array();
    return Key.of(MemComparable.encode(prefix));
  }
}
