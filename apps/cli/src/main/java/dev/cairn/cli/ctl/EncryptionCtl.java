package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.net.pdapi.EncryptionResponse;
import dev.cairn.net.pdapi.MembersResponse;
import dev.cairn.net.pdapi.PdJson;
import dev.cairn.tools.io.PdHttpClient;
import dev.cairn.tools.io.TextTable;
import java.net.URI;
import java.util.function.Supplier;
import picocli.CommandLine.Command;

/// `cairn ctl encryption`.
@Command(
    name = "encryption",
    description = {
      "Shows each server's master key, and how many bytes each of its data keys protects.",
      "",
      "Exits with 1 if a server does not answer.",
      ""
    })
final class EncryptionCtl extends CtlSubcommand {
  private final ArrayNode reports = JsonNodeFactory.instance.arrayNode();
  private final TextTable table =
      new TextTable("SERVER", "MASTER-KEY", "DATA-KEY", "METHOD", "CREATED", "FILES", "BYTES");

  @Override
  public Integer call() {
    for (var member : http().members().members()) {
      add("PD " + member.name(), () -> statusOf(member));
    }
    for (var store : flags().stores(null)) {
      add(store.describe(), () -> PdHttpClient.parse(store.get(EncryptionResponse.ROUTE)));
    }
    show(reports, table);
    long unknown = reports.valueStream().filter(report -> report.has("error")).count();
    if (unknown > 0) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "%d of %d servers did not report their encryption".formatted(unknown, reports.size()));
    }
    return Exit.OK;
  }

  private JsonNode statusOf(MembersResponse.Member member) {
    var address = URI.create(member.clientUrl()).getAuthority();
    if (address == null) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, "it has never started");
    }
    return flags().http(address).get(EncryptionResponse.ROUTE);
  }

  private void add(String server, Supplier<JsonNode> request) {
    var report = reports.addObject().put("server", server);
    try {
      var status = request.get();
      status.forEachEntry(report::set);
      addRows(server, PdJson.read(EncryptionResponse.ROUTE, status, EncryptionResponse.class));
    } catch (CairnException e) {
      note("the encryption of " + server + " is unknown: " + e.getMessage());
      report.put("error", e.getMessage());
      table.row(server, "-", "-", "unknown", "-", "-", "-");
    }
  }

  private void addRows(String server, EncryptionResponse status) {
    if (status.method().equals("converting")) {
      note(server + " is still converting its files");
    }
    var arn = status.kmsKeyArn();
    var masterKey = arn.isEmpty() ? status.masterKey() : "kms:" + arn;
    if (masterKey.contains("alias/")) {
      note(
          "warning: "
              + server
              + " does not report which key of its alias it uses; upgrade it before you disable a key in KMS");
    }
    for (var key : status.keys()) {
      table.row(
          server,
          masterKey,
          key.id() + (key.current() ? " (current)" : ""),
          key.method(),
          key.created(),
          key.files(),
          key.bytes());
    }
    if (status.unencryptedBytes() > 0 || status.keys().isEmpty()) {
      table.row(server, "-", "-", "plaintext", "-", "-", status.unencryptedBytes());
    }
  }
}
