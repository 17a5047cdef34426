package dev.cairn.backup.storage;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.Interrupts;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/// How the calls of a storage wait while S3 is unavailable.
///
/// @param limit how long a call is repeated
/// @param endpointIsKnown whether the endpoint has worked before. Otherwise a server that has never
///   answered is not waited for, since its address may be mistyped.
/// @param pause blocks between two attempts, and may throw to end the call
public record OutageWait(Duration limit, boolean endpointIsKnown, Consumer<Duration> pause) {
  private static final Duration LIMIT = Duration.ofMinutes(5);

  /// For a caller that retries by itself, or that tests the storage.
  public static final OutageWait NONE = new OutageWait(Duration.ZERO, false, _ -> {});

  /// For a URL that a user has just given to a command.
  public static OutageWait forCommand(Env env) {
    return new OutageWait(LIMIT, false, time -> sleep(env, time));
  }

  /// For a store's job, whose storage the sender of the job has already reached.
  public static OutageWait forJob(Consumer<Duration> pause) {
    return new OutageWait(LIMIT, true, pause);
  }

  private static void sleep(Env env, Duration time) {
    var passed = new CountDownLatch(1);
    try (var timer = env.loops().open("s3-wait", _ -> passed.countDown())) {
      timer.schedule(time, passed::countDown);
      passed.await();
    } catch (InterruptedException e) {
      throw Interrupts.failure("the wait for S3 was interrupted", e);
    }
  }
}
