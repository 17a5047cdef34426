package dev.cairn.net.debug;

import com.google.protobuf.ByteString;
import dev.cairn.net.status.StatusReply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.text.ParseException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import jdk.jfr.Configuration;
import jdk.jfr.Recording;
import one.profiler.AsyncProfiler;

/// Profiles this process, one request at a time. A request blocks for the profile's duration.
final class Profiles {
  private final Semaphore free = new Semaphore(1);

  /// Records a profile with async-profiler.
  StatusReply profile(String query) {
    return alone(query, Profiles::sampled);
  }

  /// Records a profile with JDK Flight Recorder.
  StatusReply recording(String query) {
    return alone(query, Profiles::recorded);
  }

  private StatusReply alone(String query, Function<ProfileQuery, StatusReply> look) {
    ProfileQuery wanted;
    try {
      wanted = ProfileQuery.parse(query);
    } catch (IllegalArgumentException wrong) {
      return StatusReply.text(400, wrong.getMessage() + "\n");
    }
    if (!free.tryAcquire()) {
      return StatusReply.text(409, "another profile is in progress; try again later\n");
    }
    try {
      return look.apply(wanted);
    } finally {
      free.release();
    }
  }

  private static StatusReply sampled(ProfileQuery wanted) {
    boolean isPicture = wanted.format().equals("flamegraph");
    try {
      tell("start,event=" + wanted.event());
      sleep(wanted);
      return new StatusReply(
          200,
          isPicture ? "text/html; charset=utf-8" : "text/plain; charset=utf-8",
          tell("stop," + wanted.format()));
    } catch (ExecutionException failed) {
      return StatusReply.text(
          501,
          "async-profiler is unavailable; use /debug/jfr instead: " + failed.getCause() + "\n");
    }
  }

  /// async-profiler attaches to the JVM from its first caller, which must be a platform thread.
  private static String tell(String command) throws ExecutionException {
    var task = new FutureTask<>(() -> AsyncProfiler.getInstance().execute(command));
    Thread.ofPlatform().name("profile").daemon().start(task);
    try {
      return task.get();
    } catch (InterruptedException interrupted) {
      throw interrupted(interrupted);
    }
  }

  private static IllegalStateException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new IllegalStateException("interrupted while profiling", cause);
  }

  private static StatusReply recorded(ProfileQuery wanted) {
    try (var recording = new Recording(Configuration.getConfiguration("profile"))) {
      recording.start();
      sleep(wanted);
      recording.stop();
      var file = Files.createTempFile("cairn-", ".jfr");
      try {
        recording.dump(file);
        return new StatusReply(
            200, "application/octet-stream", ByteString.copyFrom(Files.readAllBytes(file)));
      } finally {
        Files.delete(file);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException("cannot write the JFR recording", failed);
    } catch (ParseException broken) {
      throw new IllegalStateException("cannot read the JDK's JFR profile settings", broken);
    }
  }

  private static void sleep(ProfileQuery wanted) {
    try {
      Thread.sleep(wanted.time());
    } catch (InterruptedException interrupted) {
      throw interrupted(interrupted);
    }
  }
}
