package dev.cairn.benchmarks.compare;

/// The options of the command, with the defaults of one suite.
///
/// @param cairn the launcher of the load generator
/// @param serverLauncher the launcher of PD and the stores
record Settings(
    String cairn,
    String serverLauncher,
    int memoryLimitMib,
    int keys,
    int warmUpSeconds,
    int seconds) {

  /// The warm-up of the first measurement on a cluster, whose code is not compiled yet.
  int firstWarmUpSeconds() {
    return 2 * warmUpSeconds;
  }
}
