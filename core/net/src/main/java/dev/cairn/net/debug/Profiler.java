package dev.cairn.net.debug;

import dev.cairn.net.status.StatusReply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.text.ParseException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import one.profiler.AsyncProfiler;

/// Profiles this process, one request at a time. A request blocks for the profile's duration.
final class Profiler {
  private final Semaphore permit = new Semaphore(1);

  /// Records a profile with async-profiler.
  StatusReply profile(String query) {
    return runExclusively(query, Profiler::runAsyncProfiler);
  }

  /// Records a profile with JDK Flight Recorder.
  StatusReply recording(String query) {
    return runExclusively(query, Profiler::runFlightRecorder);
  }

  private StatusReply runExclusively(String query, Function<ProfileQuery, StatusReply> profiler) {
    ProfileQuery request;
    try {
      request = ProfileQuery.parse(query);
    } catch (IllegalArgumentException invalid) {
      return StatusReply.text(400, invalid.getMessage() + "\n");
    }
    if (!permit.tryAcquire()) {
      return StatusReply.text(409, "another profile is in progress; try again later\n");
    }
    try {
      return profiler.apply(request);
    } finally {
      permit.release();
    }
  }

  private static StatusReply runAsyncProfiler(ProfileQuery request) {
    boolean isFlameGraph = request.format().equals("flamegraph");
    try {
      executeCommand("start,event=" + request.event());
      sleep(request);
      return new StatusReply(
          200,
          isFlameGraph ? "text/html; charset=utf-8" : "text/plain; charset=utf-8",
          executeCommand("stop," + request.format()));
    } catch (ExecutionException failed) {
      return StatusReply.text(
          501,
          "async-profiler is unavailable; use /debug/jfr instead: " + failed.getCause() + "\n");
    }
  }

  /// async-profiler attaches to the JVM from its first caller, which must be a platform thread.
  private static String executeCommand(String command) throws ExecutionException {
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

  private static StatusReply runFlightRecorder(ProfileQuery request) {
    try {
      return new StatusReply(
          200, "application/octet-stream", FlightRecording.record(() -> sleep(request)));
    } catch (IOException failed) {
      throw new UncheckedIOException("cannot write the JFR recording", failed);
    } catch (ParseException broken) {
      throw new IllegalStateException("cannot read the JDK's JFR profile settings", broken);
    }
  }

  private static void sleep(ProfileQuery request) {
    try {
      Thread.sleep(request.duration());
    } catch (InterruptedException interrupted) {
      throw interrupted(interrupted);
    }
  }
}
