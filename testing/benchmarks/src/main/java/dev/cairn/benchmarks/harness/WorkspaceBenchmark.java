package dev.cairn.benchmarks.harness;

import java.io.IOException;

/// A benchmark that runs in one [Workspace].
public abstract class WorkspaceBenchmark extends Benchmark {
  protected abstract void measure(Workspace workspace) throws IOException, InterruptedException;

  @Override
  protected final void run() throws IOException, InterruptedException {
    try (var workspace = new Workspace()) {
      measure(workspace);
    }
  }
}
