package dev.cairn.embedded;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/// Runs the servers in a child process, [ChildMain], with one call at a time. Thread-safe.
final class ChildCluster implements ClusterHost {
  private static final long STOP_SECONDS = 120;

  private final Process process;
  private final ObjectOutputStream out;
  private final ObjectInputStream in;

  private ChildCluster(Process process) throws IOException {
    this.process = process;
    this.out = new ObjectOutputStream(process.getOutputStream());
    this.in = new ObjectInputStream(process.getInputStream());
  }

  static ChildCluster start(ClusterSpec spec) {
    try {
      var process = ChildJvm.builder().redirectError(ProcessBuilder.Redirect.INHERIT).start();
      boolean isRunning = false;
      try {
        var cluster = new ChildCluster(process);
        isRunning = cluster.<Boolean>exchange(spec);
        return cluster;
      } finally {
        if (!isRunning) {
          process.destroyForcibly();
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start the servers' process; see its error output", e);
    }
  }

  @Override
  public <T> T call(Call<T> call) {
    return exchange(call);
  }

  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // a reply has its request's type
  private synchronized <T> T exchange(Serializable request) {
    try {
      out.reset();
      out.writeObject(request);
      out.flush();
      var reply = (ChildMain.Reply<T>) in.readObject();
      if (reply.failure() != null) {
        throw reply.failure();
      }
      return Objects.requireNonNull(reply.result());
    } catch (IOException | ClassNotFoundException e) {
      throw new IllegalStateException("the servers' process has failed; see its error output", e);
    }
  }

  @Override
  public void close() {
    try {
      out.close();
    } catch (IOException unused) {
      // The process has ended already.
    }
    process
        .onExit()
        .completeOnTimeout(process, STOP_SECONDS, TimeUnit.SECONDS)
        .join()
        .destroyForcibly();
  }
}
