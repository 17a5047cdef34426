package dev.cairn.server.grpc;

import io.netty.util.internal.OutOfDirectMemoryError;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles running out of direct memory for a response. gRPC ends that call, its client sees
/// CANCELLED, and other calls are unaffected.
public final class NetworkMemory {
  private static final Logger log = LoggerFactory.getLogger(NetworkMemory.class);

  private NetworkMemory() {}

  /// Runs `send` and returns false if there was no buffer memory for it.
  public static boolean trySend(Runnable send) {
    try {
      send.run();
      return true;
    } catch (OutOfMemoryError error) {
      if (!isDirectMemoryError(error)) {
        throw error;
      }
      log.atWarn()
          .addKeyValue("reason", error.getMessage())
          .log(
              "call cancelled: out of direct memory for its response; if this repeats, raise -XX:MaxDirectMemorySize");
      return false;
    }
  }

  /// Netty's limit has its own exception type. The JDK's can be recognized only by its message.
  private static boolean isDirectMemoryError(OutOfMemoryError error) {
    return error instanceof OutOfDirectMemoryError
        || String.valueOf(error.getMessage()).contains("direct buffer memory");
  }
}
