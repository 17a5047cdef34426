package dev.cairn.it.exitcode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// What a row's command is run against.
///
/// @param variables the values of the `$NAME` variables in a line, except `$SECONDS`
/// @param tls the TLS flags, each as `--flag=value`
record Target(String pd, String standby, Map<String, String> variables, List<String> tls) {

  Target through(String proxy) {
    return new Target(proxy, standby, variables, tls);
  }

  /// The complete arguments of a row's line.
  List<String> arguments(String line, long timeoutSeconds) {
    var arguments = new ArrayList<String>();
    for (var word : line.split(" ", -1)) {
      for (var variable : variables.entrySet()) {
        word = word.replace(variable.getKey(), variable.getValue());
      }
      arguments.add(word.replace("$SECONDS", Long.toString(timeoutSeconds)));
    }
    arguments.addAll(tls);
    if (line.startsWith("replicate")) {
      arguments.addAll(List.of("--from", pd, "--to", standby));
      tls.forEach(flag -> arguments.add("--to-" + flag.substring(2)));
    } else {
      arguments.addAll(List.of("--pd", pd));
    }
    if (!line.startsWith("pd-recover")) {
      arguments.add("--timeout=" + timeoutSeconds + "s");
    }
    return arguments;
  }
}
