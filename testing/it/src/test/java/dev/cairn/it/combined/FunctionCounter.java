package dev.cairn.it.combined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.cairn.base.error.CairnException;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.client.ValueFilter;
import dev.cairn.client.error.RejectedException;
import dev.cairn.it.cluster.RealCluster;
import java.util.concurrent.atomic.AtomicLong;

/// A counter with one writer, who repeats each `add` under its request id until it has a result.
final class FunctionCounter {
  static final String KEY = "function/counter";

  private final AtomicLong count = new AtomicLong();
  private volatile Runnable increment;

  Runnable increments(User user) {
    user.progress().expect("function increments");
    increment =
        () -> {
          long next = count.get() + 1;
          assertThat(user.client().functions().withRequestId("" + next).add(KEY, 1))
              .isEqualTo(next);
          count.set(next);
          user.progress().count("function increments");
        };
    return increment;
  }

  /// After the load, completes a call that may be undetermined. Returns the final value.
  String settle(CairnClient admin) {
    RealCluster.awaiting("the last increment")
        .ignoreExceptionsInstanceOf(CairnException.class)
        .untilAsserted(increment::run);
    assertThat(admin.raw().get(KEY)).contains(count.toString());
    return count.toString();
  }

  /// A reader can scan, and may call `pop`, but neither that nor `add` can write.
  static Runnable reads(User user) {
    user.progress().expect("read-only function calls");
    var functions = user.client().functions();
    return () -> {
      if (!functions.scan(Range.key(KEY), ValueFilter.atLeast(1)).toList().isEmpty()) {
        assertRejected(() -> functions.add(KEY, 1), "may only read");
        assertRejected(() -> functions.call("pop", KEY, ""), "may only read");
        user.progress().count("read-only function calls");
      }
    };
  }

  /// A raw watch of the counter never goes back, and has each increment before a later checkpoint.
  Runnable watches(User user) {
    user.progress().expect("watched increments");
    return new WatchedCounter(user, count::get);
  }

  static Runnable denials(User user) {
    user.progress().expect("denied function calls");
    return () -> {
      assertRejected(() -> user.client().functions().add(KEY, 1), "permission denied");
      user.progress().count("denied function calls");
    };
  }

  /// After a lost response, the rejection of the repeat is the cause of an UndeterminedException.
  private static void assertRejected(Runnable call, String reason) {
    var thrown = catchThrowableOfType(CairnException.class, call::run);
    assertThat(thrown).isNotNull();
    if (!(thrown instanceof RejectedException || thrown.getCause() instanceof RejectedException)) {
      throw thrown;
    }
    assertThat(thrown).hasMessageContaining(reason);
  }
}
