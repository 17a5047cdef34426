package dev.cairn.it.memory;

import dev.cairn.base.config.ByteSize;
import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.server.memory.JvmMemory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A PD, a store and an HTTP server, each a process with the heap that the launcher gives it in 1
/// GiB. The store uses API V1, and holds every [DataSet] in one Region, so that one request can
/// reach all of it.
final class LoadedCluster implements AutoCloseable {
  static final int LARGE_VERSIONS = 40;
  static final int SMALL_VERSIONS = 50_000;

  private static final ByteSize MEMORY = ByteSize.ofMib(1024);
  private static final String EXIT_WITHOUT_HEAP = "-XX:+ExitOnOutOfMemoryError";
  private static final int LOG_LINES = 40;

  private final RealCluster servers;
  private final String httpAddress = RealCluster.freeAddress();
  private final CairnProcess http;
  private final Map<CairnProcess, Integer> checkedLogLengths = new HashMap<>();
  private final GrpcCaller storeCalls;
  private final GrpcCaller pdCalls;
  private final DataLoader loader;

  /// Describes the servers, without starting them.
  LoadedCluster() {
    servers =
        RealCluster.withStores(1)
            .replicas(1)
            .storeSettings(
                "memory-usage-limit=" + MEMORY.bytes() + "B",
                "coprocessor.region-split-size=64GiB",
                "coprocessor.region-split-keys=100000000")
            .build();
    var memory = JvmMemory.of(MEMORY);
    var options = new ArrayList<>(memory.options());
    options.addAll(memory.serialCollectorOptions());
    options.add(EXIT_WITHOUT_HEAP);
    store().process().useJvmOptions(options);
    servers.pd().process().useJvmOptions(List.of("-Xmx" + MEMORY.bytes() / 4, EXIT_WITHOUT_HEAP));
    http =
        new CairnProcess(
            "http",
            servers.home().resolve("http.log"),
            List.of("-Xmx" + MEMORY.bytes() / 2, EXIT_WITHOUT_HEAP),
            servers
                .caller()
                .line(
                    "http",
                    "--addr=" + httpAddress,
                    "--timeout=" + RealCluster.DEADLINE.toSeconds() + "s"));
    // To see how an earlier release fares: -Dit.memory.classPath=RELEASE/lib/*
    var release = System.getProperty("it.memory.classPath");
    if (release != null) {
      processes().forEach(process -> process.useClassPath(release));
    }
    storeCalls = new GrpcCaller(servers, store().address());
    pdCalls = new GrpcCaller(servers, servers.pd().address());
    loader = new DataLoader(storeCalls, pdCalls);
  }

  RealCluster servers() {
    return servers;
  }

  Member store() {
    return servers.stores().getFirst();
  }

  GrpcCaller storeCalls() {
    return storeCalls;
  }

  GrpcCaller pdCalls() {
    return pdCalls;
  }

  /// Writes the data sets.
  DataLoader loader() {
    return loader;
  }

  String httpUrl() {
    return "http://" + httpAddress;
  }

  /// Starts the servers that are not running.
  void start() {
    servers.start();
    if (!http.isAlive()) {
      http.start();
      http.awaitReady(RealCluster.DEADLINE, () -> Http.get(httpUrl() + "/ready").status() == 200);
    }
  }

  private List<CairnProcess> processes() {
    return List.of(store().process(), servers.pd().process(), http);
  }

  /// Fails if a server has ended, has run out of any kind of memory, or has ever used more than its
  /// limit. It then restarts that server, so that the next check shows only its own request.
  void assertWithinMemory() {
    for (var process : processes()) {
      var problem = problem(process);
      if (!problem.isEmpty()) {
        var failure =
            new AssertionError(process.name() + " " + problem + "\n" + process.logTail(LOG_LINES));
        if (process.isAlive()) {
          process.kill();
        }
        start();
        throw failure;
      }
    }
  }

  private String problem(CairnProcess process) {
    var log = process.output();
    if (log.indexOf("OutOfMemoryError", checkedLogLengths.getOrDefault(process, 0)) >= 0) {
      checkedLogLengths.put(process, log.length());
      return "ran out of memory";
    }
    if (!process.isAlive()) {
      return "has ended";
    }
    long peak = peakBytes(process.pid());
    return peak > MEMORY.bytes() ? "has used " + (peak >> 20) + " MiB" : "";
  }

  /// Zero on a system without `/proc`.
  private static long peakBytes(long pid) {
    var status = Path.of("/proc", Long.toString(pid), "status");
    try {
      return !Files.exists(status)
          ? 0
          : Files.readAllLines(status).stream()
              .filter(line -> line.startsWith("VmHWM:"))
              .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
              .sum();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    http.close();
    servers.close();
  }
}
