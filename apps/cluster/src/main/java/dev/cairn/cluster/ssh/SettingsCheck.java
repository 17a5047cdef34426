package dev.cairn.cluster.ssh;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.google.common.base.Splitter;
import dev.cairn.cluster.plan.Server;
import dev.cairn.net.access.PlaintextCheck;
import dev.cairn.tools.io.ErrorLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Has the file's release judge the servers' settings, because only it knows its keys. The release
/// runs on this machine, from a temporary directory, once for each distinct set of settings.
final class SettingsCheck {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final String CONFIG = "config.toml";
  private static final Pattern NEXT_MESSAGE = Pattern.compile("; (?=config\\.toml:)");
  private static final Pattern POSITION = Pattern.compile("config\\.toml(?::(\\d{1,9}))?[:\\d]*: ");
  private static final Pattern MEMORY_OPTION =
      Pattern.compile("-Xm[xsn]\\w+|-XX:MaxDirectMemorySize=\\w+");
  private static final String WARNING = "warning: ";

  private final TopologyFile file;
  private final Path directory;

  private record Result(boolean succeeded, List<String> errors) {}

  private SettingsCheck(TopologyFile file, Path directory) {
    this.file = file;
    this.directory = directory;
  }

  static List<Problem> run(SshPlatform platform, List<Server> servers) {
    var file = platform.file();
    var archive = platform.archive();
    var groups = new LinkedHashMap<String, List<Server>>();
    for (var server : servers) {
      var settings = ownSettings(file, server);
      var online = platform.installedSettings(server).onlineChanges();
      var exposed = exposedHost(file, server);
      if (!settings.isEmpty() || !online.isEmpty() || server.isHttp() || !exposed.isEmpty()) {
        // Stores that differ only in the plain values of their labels are judged alike.
        settings.replaceAll((key, value) ->
            key.startsWith("server.labels.") && value.matches("\"[A-Za-z0-9]+(-[A-Za-z0-9]+)*\"")
                ? ""
                : value);
        groups
            .computeIfAbsent(server.command() + settings + online + exposed, _ -> new ArrayList<>())
            .add(server);
      }
    }
    if (groups.isEmpty()) {
      return List.of();
    }
    try (var temporary = new TemporaryDirectory(TemporaryDirectory.defaultParent())) {
      var check = new SettingsCheck(file, temporary.path());
      check.unpack(archive);
      if (!Files.exists(check.launcher())) {
        return List.of(
            Problem.error(file.locate("release"), archive + " is not a release of Cairn"));
      }
      var problems = new ArrayList<Problem>();
      for (var group : groups.values()) {
        problems.addAll(
            check.judge(group, platform.installedSettings(group.getFirst()).onlineChanges()));
      }
      return problems;
    } catch (IOException e) {
      return List.of(
          Problem.warning(
              file.locate("release"),
              "the release does not run on this machine, so each server's settings are checked only before its start: "
                  + HostText.line(ErrorLine.of(e))));
    }
  }

  /// The host on which the server would listen in plaintext without the setting for that, which a
  /// release may or may not accept. Otherwise empty.
  private static String exposedHost(TopologyFile file, Server server) {
    var host = file.listenHost(server);
    return file.settings().tls()
            || "true".equals(ownSettings(file, server).get(PlaintextCheck.SETTING))
            || PlaintextCheck.isLoopback(host)
        ? ""
        : host;
  }

  private static SortedMap<String, String> ownSettings(TopologyFile file, Server server) {
    var settings = new TreeMap<>(file.topology().settings().getOrDefault(server, Map.of()));
    settings.remove(TopologyParser.LOG_FILE, '"' + TopologyParser.DEFAULT_LOG_FILE + '"');
    settings.putAll(file.topology().encryptionOf(server).settings());
    return settings;
  }

  private Path launcher() {
    return directory.resolve("release/cairn");
  }

  private void unpack(Path archive) throws IOException {
    var release = Files.createDirectory(directory.resolve("release"));
    var source = archive.toAbsolutePath().toString();
    var result =
        execute(
            new ProcessBuilder(
                "tar", "-xf", source, "-C", "release", "--strip-components=1", "--no-same-owner"));
    if (!result.succeeded) {
      throw new IOException(String.join(" ", result.errors));
    }
    // Checking settings loads no native library, so a release for any platform can do it.
    Files.deleteIfExists(release.resolve("PLATFORM"));
  }

  /// A store validates its configuration together with the online changes in its data directory.
  private List<Problem> judge(List<Server> group, String onlineChanges) throws IOException {
    var first = group.getFirst();
    var config = file.config(first);
    var stored = Files.createDirectories(directory.resolve("data")).resolve("SETTINGS");
    Files.writeString(stored, onlineChanges);
    var result = printConfig(first.command(), config, memoryOptions(first));
    Files.delete(stored);
    var problems = new ArrayList<Problem>();
    for (var line : result.errors) {
      if (line.startsWith(WARNING)) {
        var text = HostText.line(line.substring(WARNING.length()));
        group.forEach(server -> problems.add(Problem.warning(locate(server, text, ""), text)));
      }
    }
    if (result.succeeded) {
      return problems;
    }
    var error =
        result.errors.isEmpty() ? "the release has refused the settings" : result.errors.getLast();
    if (!POSITION.matcher(error).find() && !printConfig(first.command(), "", "").succeeded) {
      throw new IOException(String.join(" ", result.errors));
    }
    var keys = config.lines().map(line -> line.substring(0, line.indexOf(" = "))).toList();
    for (var message :
        NEXT_MESSAGE.splitAsStream(error.replaceFirst("^cairn[ \\w]*: ", "")).toList()) {
      var position = POSITION.matcher(message);
      int line =
          position.find() && position.group(1) != null ? Integer.parseInt(position.group(1)) : 0;
      var key = line > 0 && line <= keys.size() ? keys.get(line - 1) : "";
      var text = HostText.line(position.replaceFirst(""));
      group.forEach(server -> problems.add(Problem.error(locate(server, text, key), text)));
    }
    return problems;
  }

  /// Finds the setting that a message is about. For a rule about several settings, the release
  /// gives the first line of their table, or no line, so the names in the message count first.
  private String locate(Server server, String message, String keyAtLine) {
    var keys = new ArrayList<>(ownSettings(file, server).keySet());
    boolean isOwnLine = keys.remove(keyAtLine);
    if (isOwnLine) {
      keys.addFirst(keyAtLine);
    }
    var subject = message.replaceFirst("; did you mean .*", "");
    return keys.stream()
        .filter(key -> mentions(subject, key))
        .findFirst()
        .or(() ->
            keys.stream()
                .filter(key -> mentions(subject, key.substring(key.lastIndexOf('.') + 1)))
                .filter(key -> !isOwnLine || table(key).equals(table(keyAtLine)))
                .findFirst())
        .or(() -> isOwnLine ? Optional.of(keyAtLine) : Optional.empty())
        .map(key -> file.lines().ofSetting(server, key))
        .orElseGet(() -> file.lines().ofServer(server, "config"));
  }

  private static String table(String key) {
    return key.substring(0, key.lastIndexOf('.') + 1);
  }

  private static boolean mentions(String message, String name) {
    return Pattern.compile("(?<![\\w-])" + Pattern.quote(name) + "(?![\\w-])")
        .matcher(message)
        .find();
  }

  /// A store checks its memory limit against the sizes of its JVM. The other options may name the
  /// hosts' files and ports.
  private String memoryOptions(Server server) {
    return ownSettings(file, server).containsKey("memory-usage-limit")
        ? Splitter.on(' ')
            .splitToStream(file.settings().environment().getOrDefault("CAIRN_JAVA_OPTS", ""))
            .filter(MEMORY_OPTION.asMatchPredicate())
            .collect(joining(" "))
        : "";
  }

  /// Unlike `--config-check`, this does not read the TLS files, which need not exist yet.
  private Result printConfig(String command, String config, String javaOptions) throws IOException {
    Files.writeString(directory.resolve(CONFIG), config);
    var builder =
        new ProcessBuilder(
            "bash", launcher().toString(), command, "--config=" + CONFIG, "--print-config");
    if (!command.equals("http")) {
      builder.command().add("--data-dir=data");
    }
    var environment = builder.environment();
    environment.keySet().removeIf(name -> name.matches("CAIRN_.*|.*JAVA_(TOOL_)?OPTIONS"));
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("CAIRN_AOT", "off");
    environment.put("CAIRN_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -XX:-UsePerfData " + javaOptions);
    return execute(builder);
  }

  private Result execute(ProcessBuilder builder) throws IOException {
    var errors = directory.resolve("errors");
    var process =
        builder
            .directory(directory.toFile())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(errors.toFile())
            .start();
    try {
      process.getOutputStream().close();
      int status = Tasks.await(process.onExit(), TIMEOUT).exitValue();
      return new Result(
          status == 0, new String(Files.readAllBytes(errors), UTF_8).lines().toList());
    } finally {
      process.destroyForcibly();
    }
  }
}
