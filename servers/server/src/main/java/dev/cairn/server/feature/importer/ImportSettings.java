package dev.cairn.server.feature.importer;

import dev.cairn.base.config.Default;

/// The `[import]` section.
///
/// @param numThreads Threads that download backup files for BR, at most one for each 64MiB of the
///   Java heap. BR also derives its concurrency from it. 0 means the default.
public record ImportSettings(@Default("8") int numThreads) {
  public ImportSettings {
    if (numThreads < 0) {
      throw new IllegalArgumentException("num-threads must not be negative");
    }
    numThreads = numThreads == 0 ? 8 : numThreads;
  }
}
