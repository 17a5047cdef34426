package dev.cairn.runner;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The `-DNAME=VALUE` arguments of `./cairn test`. All of them become system properties of the
/// tests. The methods here read those that also direct the run.
record RunOptions(Map<String, String> properties) {
  /// An integration test may run ten JVMs.
  private static final long BYTES_PER_JOB = 4L << 30;

  /// Ignores the other arguments, which were for Maven alone.
  static RunOptions parse(List<String> arguments) {
    var properties = new TreeMap<String, String>();
    var previous = "";
    for (var argument : arguments) {
      var definition = previous.equals("-D") ? "-D" + argument : argument;
      if (definition.matches("(?s)-D.+")) {
        var parts = definition.substring(2).split("=", 2);
        properties.put(parts[0], parts.length == 2 ? parts[1] : "true");
      }
      previous = argument;
    }
    for (var name : List.of("groups", "excludedGroups", "argLine")) {
      if (properties.containsKey(name)) {
        throw new IllegalArgumentException(
            "-D" + name + " is not supported; see 'cairn test --help', or use 'mvn verify'");
      }
    }
    return new RunOptions(properties);
  }

  /// The patterns of `-Dtest` and `-Dit.test`.
  NamePatterns names() {
    return NamePatterns.parse(
        properties.getOrDefault("test", "") + "," + properties.getOrDefault("it.test", ""));
  }

  /// Error Prone takes minutes, which a run of named tests should not.
  boolean skipsLint() {
    return Boolean.parseBoolean(properties.get("skipLint")) || !names().isEmpty();
  }

  boolean skipsTests() {
    return Boolean.parseBoolean(properties.get("skipTests"));
  }

  boolean skipsIntegrationTests() {
    return Boolean.parseBoolean(properties.get("skipITs"));
  }

  /// How many classes run at once even if the processors are busy.
  int minimumJobs(Tier tier) {
    return properties.containsKey("test.jobs")
        ? jobs(tier)
        : Runtime.getRuntime().availableProcessors();
  }

  /// How many classes may run at once. Tests often wait, so the default exceeds the processors.
  int jobs(Tier tier) {
    var given = properties.get("test.jobs");
    if (given == null && tier.loadsTheMachine()) {
      return 1;
    }
    if (given == null) {
      var system =
          ManagementFactory.getPlatformMXBean(com.sun.management.OperatingSystemMXBean.class);
      long affordable = system.getTotalMemorySize() / BYTES_PER_JOB;
      return Math.clamp(affordable, 2, system.getAvailableProcessors() + 2);
    }
    if (!given.matches("[1-9]\\d{0,2}")) {
      throw new IllegalArgumentException("-Dtest.jobs must be 1 to 999, but is '" + given + "'");
    }
    return Integer.parseInt(given);
  }
}
