package dev.cairn.cli.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.env.PrivateFiles;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.tools.io.ErrorLine;
import dev.cairn.tools.io.PdHttpClient;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `cairn diagnostics`.
@Command(
    name = "diagnostics",
    description = {
      "Saves PD's state and each server's readiness, metrics, settings and threads in a ZIP file.",
      "",
      "It contains Region bounds, which are keys, but no values and no log files.",
      "If a server does not answer, the file has the rest, and the command exits with 1.",
      ""
    })
public final class DiagnosticsCommand extends CliCommand {
  private static final String READY = "/ready?verbose";
  private static final List<String> PD_ROUTES =
      List.of(
          "/members",
          "/stores",
          "/config",
          "/config/rules",
          "/schedulers",
          "/operators",
          "/format-level",
          "/regions/check/no-quorum",
          "/regions/check/down-peer",
          "/dashboard/api/overview",
          "/dashboard/api/backup",
          "/dashboard/api/events?minutes=1440");

  private final List<String> failures = new ArrayList<>();
  @Mixin private final ClusterFlags cluster = new ClusterFlags();

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Parameters(paramLabel = "FILE", description = "The file to create.")
  private Path file = Path.of("");

  @Override
  public Integer call() {
    try (var http = new JsonHttpClient(cluster.timeout(), cluster.tls());
        var zip =
            new ZipOutputStream(
                Channels.newOutputStream(
                    PrivateFiles.open(
                        file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)))) {
      var pd = new PdHttpClient(cluster.pd(), http);
      var members = new TreeSet<String>();
      var stores = new TreeSet<String>();
      for (var route : PD_ROUTES) {
        try {
          var json = pd.get(route);
          add(zip, "cluster", route, PdHttpClient.pretty(json));
          json.findValues("client_urls")
              .forEach(urls -> urls.forEach(url -> members.add(url.asText())));
          stores.addAll(json.findValuesAsText("status_address"));
        } catch (CairnException e) {
          failures.add(route + ": " + ErrorLine.of(e));
        }
      }
      for (var member : members.isEmpty() ? cluster.pd() : members) {
        addServer(zip, http, member, List.of(READY, "/metrics", "/debug/threads"));
      }
      for (var store : stores) {
        addServer(zip, http, store, List.of(READY, "/metrics", "/debug/threads", "/config"));
      }
      add(zip, "cluster", "/failures", String.join("\n", failures));
    } catch (IOException e) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, "cannot create " + file + ": " + e, e);
    }
    failures.forEach(failure -> note("warning: " + failure));
    say("wrote " + file);
    if (!failures.isEmpty()) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          file + " is incomplete; it lists the failed requests in cluster/failures.txt");
    }
    return Exit.OK;
  }

  private void addServer(
      ZipOutputStream zip, JsonHttpClient http, String server, List<String> routes)
      throws IOException {
    var address = HostPort.parseTarget(server, "a server's address");
    for (var route : routes) {
      HttpResponse<String> response;
      try {
        response = http.send("GET", http.uri(address, route), null);
      } catch (IOException e) {
        failures.add(address + ": " + e.getMessage());
        return;
      }
      // A server that is not ready has still answered.
      if (response.statusCode() != 200 && !(route.equals(READY) && response.statusCode() == 503)) {
        failures.add(address + route + ": status " + response.statusCode());
      }
      add(zip, address.toString(), route, response.body());
    }
  }

  private static void add(ZipOutputStream zip, String directory, String route, String text)
      throws IOException {
    zip.putNextEntry(
        new ZipEntry(
            directory.replaceAll("[^\\w.]", "-")
                + "/"
                + route.substring(1).replaceAll("\\W", "-")
                + ".txt"));
    zip.write(text.getBytes(UTF_8));
  }
}
