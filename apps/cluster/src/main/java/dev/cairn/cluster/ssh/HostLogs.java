package dev.cairn.cluster.ssh;

import com.google.common.base.Splitter;
import dev.cairn.base.error.CairnException;
import dev.cairn.cluster.plan.Server;
import dev.cairn.tools.io.ErrorLine;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.tomlj.Toml;

/// Reads the logs of a topology file's servers. It needs neither PD nor the hosts' locks.
public final class HostLogs implements AutoCloseable {
  private final TopologyFile file;
  private final SshHosts hosts;

  /// One line, in which control characters are escaped.
  ///
  /// @param isOutput whether it is from the server's standard output or error, rather than its log
  public record Line(String server, boolean isOutput, String text) {}

  public HostLogs(TopologyFile file) {
    this(file, System.getenv());
  }

  HostLogs(TopologyFile file, Map<String, String> localEnvironment) {
    this.file = file;
    this.hosts = new SshHosts(file, false, localEnvironment);
  }

  /// Passes on the last `count` lines of each server's log and output, server by server.
  ///
  /// @param failures is told of each server or host that cannot be read
  public void read(
      List<Server> servers, int count, Consumer<Line> lines, Consumer<String> failures) {
    var all = new ArrayList<Line>();
    Tasks.map(
            hostsOf(servers),
            host -> {
              var own = new ArrayList<Line>();
              read(host, arguments(host, servers, count, "once"), own::add, failures);
              return own;
            })
        .forEach(all::addAll);
    all.stream().sorted(Comparator.comparing(Line::server)).forEach(lines);
  }

  /// Like [#read], and then passes on new lines until all connections are lost. It calls the
  /// consumers from several threads.
  public void follow(
      List<Server> servers, int count, Consumer<Line> lines, Consumer<String> failures) {
    var _ =
        Tasks.map(
            hostsOf(servers),
            host -> {
              read(host, arguments(host, servers, count, "follow"), lines, failures);
              return host;
            });
  }

  private static List<String> hostsOf(List<Server> servers) {
    return servers.stream().map(server -> server.address().host()).distinct().toList();
  }

  private List<String> arguments(String host, List<Server> servers, int count, String mode) {
    var arguments = new ArrayList<>(List.of("logs", "" + count, mode));
    file.serversOn(host).stream()
        .filter(servers::contains)
        .forEach(server -> arguments.addAll(List.of(server.name(), logFile(server))));
    return arguments;
  }

  private String logFile(Server server) {
    var text =
        file.topology().settings().getOrDefault(server, Map.of()).get(TopologyParser.LOG_FILE);
    return Toml.parse("name = " + text).get("name") instanceof String name
        ? name
        : TopologyParser.DEFAULT_LOG_FILE;
  }

  private void read(
      String host, List<String> arguments, Consumer<Line> lines, Consumer<String> failures) {
    try {
      hosts.stream(
          host,
          arguments,
          line -> {
            var fields = Splitter.on('\t').limit(3).splitToList(HostText.escape(line));
            if (fields.size() < 3) {
              return;
            }
            switch (fields.get(0)) {
              case "log" -> lines.accept(new Line(fields.get(1), false, fields.get(2)));
              case "output" -> lines.accept(new Line(fields.get(1), true, fields.get(2)));
              case "missing" ->
                  failures.accept(
                      "%s is not installed in %s on %s"
                          .formatted(fields.get(1), file.settings().directory(), host));
              default -> {}
            }
          });
    } catch (CairnException e) {
      failures.accept(ErrorLine.of(e));
    }
  }

  @Override
  public void close() {
    hosts.close();
  }
}
