package dev.cairn.cluster.ssh;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.OptionalInt;

/// An authenticated connection to one host, on which several commands can run at a time.
interface SshConnection extends AutoCloseable {
  Duration CONNECT_TIMEOUT = Duration.ofSeconds(20);

  /// The only command line that is sent. It runs the script that precedes the first NUL of its
  /// input. It has no character that sh, csh and fish read differently.
  String COMMAND = "bash -c 'LC_ALL=C read -r -d \"\" script && eval \"$script\"'";

  /// A running [#COMMAND].
  interface Channel extends AutoCloseable {
    OutputStream input();

    InputStream output();

    InputStream errors();

    boolean isOpen();

    /// Waits for the exit status. It is empty if the connection was lost.
    OptionalInt awaitExit() throws InterruptedException;

    @Override
    void close();

    /// Starts the script, which reads the rest of the input.
    default void send(String script) throws IOException {
      input().write((script + "\0").getBytes(UTF_8));
      input().flush();
    }
  }

  /// The client cannot log in with its keys and configuration. The other client might.
  final class LoginException extends CairnException {
    private static final long serialVersionUID = 1;

    LoginException(String message) {
      super(ErrorCode.CONFIG_INVALID, message);
    }
  }

  boolean isOpen();

  Channel start() throws IOException;

  @Override
  void close();
}
