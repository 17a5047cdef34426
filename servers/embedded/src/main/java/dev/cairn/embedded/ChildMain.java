package dev.cairn.embedded;

import dev.cairn.base.error.CairnException;
import java.io.EOFException;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The process of a [ChildCluster]. Its standard input has a [ClusterSpec] and then calls, and it
/// answers each with a [Reply]. It stops the cluster when the input ends, also if its parent dies.
final class ChildMain {
  private ChildMain() {}

  /// Exactly one of the two is present.
  record Reply<T>(@Nullable T result, @Nullable RuntimeException failure) implements Serializable {}

  @SuppressWarnings("SystemOut") // standard output carries the replies
  public static void main(String[] arguments) throws IOException, ClassNotFoundException {
    var out = new ObjectOutputStream(System.out);
    System.setOut(System.err);
    out.flush();
    var in = new ObjectInputStream(System.in);
    var spec = (ClusterSpec) in.readObject();
    try (var cluster = spec.startHere()) {
      send(out, new Reply<>(true, null));
      while (true) {
        send(out, answer((ClusterHost.Call<?>) in.readObject(), cluster));
      }
    } catch (EOFException unused) {
      System.exit(0);
    } catch (RuntimeException e) {
      send(out, failure(e));
      System.exit(1);
    }
  }

  private static <T> Reply<T> answer(ClusterHost.Call<T> call, RunningCluster cluster) {
    try {
      return new Reply<T>(call.on(cluster), null);
    } catch (RuntimeException e) {
      return failure(e);
    }
  }

  /// Leaves out the causes, whose classes the parent may not have.
  private static <T> Reply<T> failure(RuntimeException thrown) {
    var message = Objects.requireNonNullElse(thrown.getMessage(), thrown.toString());
    RuntimeException copy;
    if (thrown instanceof CairnException known) {
      copy = new CairnException(known.code(), message);
    } else {
      copy =
          thrown instanceof IllegalArgumentException
              ? new IllegalArgumentException(message)
              : new IllegalStateException(message);
    }
    copy.setStackTrace(thrown.getStackTrace());
    return new Reply<T>(null, copy);
  }

  private static void send(ObjectOutputStream out, Reply<?> reply) throws IOException {
    out.reset();
    out.writeObject(reply);
    out.flush();
  }
}
