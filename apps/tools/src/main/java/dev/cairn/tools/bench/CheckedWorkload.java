package dev.cairn.tools.bench;

import com.google.protobuf.ByteString;
import java.util.List;

/// Load that runs in the background and checks its own results. For one thread.
public interface CheckedWorkload extends AutoCloseable {
  /// What [#completed] counts, in the plural.
  String unit();

  /// Region boundaries, as PD knows keys, that spread the load over that many Regions.
  List<ByteString> splitKeys(int regions);

  /// Loads any initial data and starts the clients.
  void start();

  /// How many operations have succeeded so far.
  long completed();

  /// Stops the clients and returns the errors that they saw and the inconsistencies in the data.
  List<String> stopAndCheck() throws InterruptedException;

  @Override
  void close();
}
