package dev.cairn.benchmarks.throughput;

import dev.cairn.benchmarks.harness.Benchmark;
import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Commands;
import dev.cairn.benchmarks.harness.Endpoint;
import dev.cairn.benchmarks.harness.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Puts and linearizable gets through Cairn's HTTP API and etcd's JSON gateway. Both have three
/// replicas, and get the same requests from `wrk`.
@Command(name = "http", description = "The HTTP API against etcd's JSON gateway.")
public final class HttpBenchmark extends Benchmark {
  /// 10,000 keys, in turn. Their text and the value are also valid Base64, which etcd needs.
  private static final String SCRIPT =
      """
      local requests, count = {}, 0
      function init(args)
        local value = args[1] == "put" and ',"value":"' .. string.rep("v", 128) .. '"' or ""
        for i = 1, 10000 do
          requests[i] = wrk.format("POST", nil, nil, string.format('{"key":"key%09d"%s}', i, value))
        end
      end
      function request()
        count = count + 1
        return requests[count * 7919 % #requests + 1]
      end
      """;

  @Option(
      names = "--seconds",
      converter = Positive.class,
      description = "Length of each measurement. Its warm-up takes three times as long.")
  private int seconds = 15;

  @Override
  protected void run() throws IOException, InterruptedException {
    try (var workspace = new Workspace()) {
      var cluster = CairnCluster.start(workspace, "", "");
      var api = Endpoint.free();
      workspace
          .startServer(
              "http", Commands.cairn("http --addr " + api + " --pd " + cluster.pd()), Map.of())
          .awaitReady(() -> api.answers("/ready"));
      measure(workspace, "Cairn", api + "/v1/raw/put", "put");
      measure(workspace, "Cairn", api + "/v1/raw/get", "get");
    }
    try (var workspace = new Workspace()) {
      var leader = PeerClusters.startEtcd(workspace, "etcd");
      measure(workspace, "etcd", leader + "/v3/kv/put", "put");
      measure(workspace, "etcd", leader + "/v3/kv/range", "get");
    }
  }

  private void measure(Workspace workspace, String system, String url, String operation)
      throws IOException {
    Files.writeString(workspace.directory().resolve("load.lua"), SCRIPT);
    var arguments = " -t1 -c64 --latency --timeout 30s -s load.lua http://" + url + " " + operation;
    workspace.run(Commands.command("wrk", "-d" + 3 * seconds + arguments));
    var output = workspace.run(Commands.command("wrk", "-d" + seconds + arguments));
    if (output.contains("Non-2xx") || output.contains("Socket errors")) {
      throw new IOException("requests failed:\n" + output);
    }
    System.out.printf(
        "%-5s %s %s/s, p99 %s%n",
        system,
        operation,
        find("Requests/sec: +(\\d+)", output).group(1),
        find("(?m)^ +99% +(\\S+)", output).group(1));
  }
}
