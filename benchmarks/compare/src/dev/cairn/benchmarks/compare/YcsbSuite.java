package dev.cairn.benchmarks.compare;

import static dev.cairn.benchmarks.compare.Processes.command;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/// YCSB through go-ycsb: 64 threads, 100,000 records with one field of 256 bytes, and its default
/// connections. Cairn is used through the raw API.
record YcsbSuite(String goYcsb, Clusters clusters, Results results) {
  private static final int RECORDS = 100_000;
  private static final Pattern SUMMARY =
      Pattern.compile("(?m)^(\\w+) +- Takes\\(s\\): [\\d.]+, Count: (\\d+), OPS: ([\\d.]+)");

  /// @param operations 0 for a load
  private record Workload(String name, int operations, List<String> properties) {}

  private static final List<Workload> WORKLOADS =
      List.of(
          new Workload("YCSB load, new cluster", 0, List.of()),
          new Workload("YCSB load again", 0, List.of()),
          mix("YCSB A", RECORDS, "readproportion=0.5", "updateproportion=0.5"),
          mix("YCSB B", RECORDS, "readproportion=0.95", "updateproportion=0.05"),
          mix("YCSB C", RECORDS, "readproportion=1", "updateproportion=0"),
          mix(
              "YCSB E",
              RECORDS / 10,
              "readproportion=0",
              "updateproportion=0",
              "scanproportion=0.95",
              "insertproportion=0.05",
              "maxscanlength=100"));

  private static Workload mix(String name, int operations, String... properties) {
    return new Workload(name, operations, List.of(properties));
  }

  void runCairn(Processes processes) throws IOException, InterruptedException {
    run(
        Results.CAIRN,
        processes,
        "tikv -p tikv.type=raw -p tikv.pd=" + clusters.startCairn(processes));
  }

  void runEtcd(Processes processes) throws IOException, InterruptedException {
    run("etcd", processes, "etcd -p etcd.endpoints=" + clusters.startEtcd(processes));
  }

  private void run(String system, Processes processes, String driver)
      throws IOException, InterruptedException {
    for (var workload : WORKLOADS) {
      var arguments =
          "%s %s --threads 64 --interval 3600 -p recordcount=%d -p operationcount=%d"
              + " -p fieldcount=1 -p fieldlength=256 -p requestdistribution=zipfian";
      var phase = workload.operations() == 0 ? "load" : "run";
      var words =
          command(goYcsb, arguments.formatted(phase, driver, RECORDS, workload.operations()));
      workload.properties().forEach(property -> words.addAll(List.of("-p", property)));
      var before = processes.cpu();
      var output = processes.run(words);
      double micros = processes.cpu().minus(before).toNanos() / 1e3;
      results.add(workload.name(), system, parse(output, micros));
    }
  }

  private static Results.Sample parse(String output, double serverMicros) throws IOException {
    long operations = 0;
    long errors = 0;
    double perSecond = 0;
    for (var line = SUMMARY.matcher(output); line.find(); ) {
      if (line.group(1).equals("TOTAL")) {
        operations = Long.parseLong(line.group(2));
        perSecond = Double.parseDouble(line.group(3));
      } else if (line.group(1).endsWith("_ERROR")) {
        errors += Long.parseLong(line.group(2));
      }
    }
    if (operations == 0) {
      throw new IOException("go-ycsb reported no successful operation:\n" + output);
    }
    return new Results.Sample(perSecond, serverMicros / operations, errors);
  }
}
