package dev.cairn.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// A directory in which copies of the repository's scripts run, with basic tools on the PATH but no
/// Java, Maven or network client. `-Dtest.bash=PATH` selects the shell, such as bash 3.2.
final class ScriptSandbox {
  private static final String TOOLS =
      "cat cksum cp dirname env find flock grep gzip head mkdir mkfifo mktemp mv nice readlink rm sed sha512sum shasum stat tail tar tee";

  private final Path home;
  private final Map<String, String> environment = new HashMap<>();

  ScriptSandbox(Path parent) throws IOException {
    home = parent.toRealPath().resolve("with space");
    var tools = Files.createDirectories(path("tools"));
    for (var tool : TOOLS.split(" ", -1)) {
      var found = find(tool);
      if (found.isPresent()) {
        forward(tool, found.get());
      }
    }
    forward("bash", find(System.getProperty("test.bash", "bash")).orElseThrow());
    environment.put("PATH", tools.toString());
    environment.put("HOME", home.toString());
    environment.put("CAIRN_AOT", "manual");
  }

  /// Not a symbolic link: JUnit warns of every link that leaves a temporary directory.
  private void forward(String tool, Path program) throws IOException {
    executable("tools/" + tool, "#!/bin/sh\nexec '" + program + "' \"$@\"\n");
  }

  private static Optional<Path> find(String tool) {
    return Stream.of(System.getenv("PATH").split(":", -1))
        .map(directory -> Path.of(directory).resolve(tool))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /// The text of one of the repository's scripts. Those named `*.sh` are sourced, not executed.
  static String source(String name) throws IOException {
    var script = Path.of("../..", name);
    if (!name.endsWith(".sh")) {
      assertThat(script).isExecutable();
    }
    return Files.readString(script);
  }

  Path path(String name) {
    return home.resolve(name);
  }

  void set(String variable, String value) {
    environment.put(variable, value);
  }

  void write(String name, String text) throws IOException {
    Files.createDirectories(path(name).getParent());
    Files.writeString(path(name), text);
  }

  void script(String name, String text) throws IOException {
    executable(name, "#!/usr/bin/env bash\n" + text + "\n");
  }

  void executable(String name, String text) throws IOException {
    write(name, text);
    assertThat(path(name).toFile().setExecutable(true)).isTrue();
  }

  /// Starts the shell. The process's output includes its errors.
  Process start(String... arguments) throws IOException {
    var command = new ArrayList<>(List.of(path("tools/bash").toString()));
    command.addAll(List.of(arguments));
    var builder = new ProcessBuilder(command).directory(home.toFile()).redirectErrorStream(true);
    builder.environment().clear();
    builder.environment().putAll(environment);
    return builder.start();
  }

  private String exits(int code, String... arguments) throws IOException, InterruptedException {
    var process = start(arguments);
    process.getOutputStream().close();
    var output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isEqualTo(code);
    return output;
  }

  /// The output of a run that must exit with 0.
  String succeeds(String... arguments) throws IOException, InterruptedException {
    return exits(0, arguments);
  }

  /// The output of a run that must exit with 1.
  String fails(String... arguments) throws IOException, InterruptedException {
    return exits(1, arguments);
  }
}
