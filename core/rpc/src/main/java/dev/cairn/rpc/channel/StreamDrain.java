package dev.cairn.rpc.channel;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/// How a store that shuts down ends a BatchCommands stream: with a trailer which says that it has
/// answered every command that it started. The client may send the unanswered ones elsewhere, even
/// writes.
public final class StreamDrain {
  private static final Metadata.Key<String> DRAINED =
      Metadata.Key.of("cairn-drained", Metadata.ASCII_STRING_MARSHALLER);

  private StreamDrain() {}

  /// The end of a stream that has no command in progress.
  public static StatusRuntimeException end() {
    var trailers = new Metadata();
    trailers.put(DRAINED, "true");
    return Status.UNAVAILABLE.withDescription("the store is stopping").asRuntimeException(trailers);
  }

  /// Whether a stream with these trailers had such an end.
  public static boolean isDrained(Metadata trailers) {
    return trailers.containsKey(DRAINED);
  }
}
