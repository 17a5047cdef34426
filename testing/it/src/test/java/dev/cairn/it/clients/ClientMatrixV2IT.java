package dev.cairn.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The matrix on API V2, which Python's client lacks.
final class ClientMatrixV2IT extends ClientMatrix {
  private static final List<String> COMMON_CALLS =
      List.of(
          "GET",
          "BATCH_GET",
          "SCAN_RANGE",
          "RAW_GET",
          "RAW_BATCH_GET",
          "RAW_SCAN",
          "RAW_PUT",
          "RAW_BATCH_PUT",
          "RAW_DELETE",
          "RAW_BATCH_DELETE",
          "RAW_DELETE_RANGE");

  ClientMatrixV2IT() {
    super(/* isApiV2= */ true, Client.CAIRN, Client.GO, Client.JAVA);
  }

  /// Some of TiDB's keys begin with `m`.
  @ParameterizedTest
  @EnumSource(names = {"PYTHON", "GO", "JAVA"})
  void everyCallOfApiV1Fails(Client client) {
    var calls = new ArrayList<Call>();
    for (var name : callsOf(client)) {
      calls.add(Call.of(name, "key/1", "key/2"));
      calls.add(Call.of(name, "message/1", "message/2"));
    }
    try (var driver = connect(client, /* withApiV2= */ false)) {
      var results = driver.runAll(calls);
      for (int i = 0; i < calls.size(); i++) {
        var result = assertThat(results.get(i)).as("%s", calls.get(i));
        result.startsWith(ClientDriver.ERROR);
        // client-java leaves the store's message out of some exceptions.
        if (client != Client.JAVA) {
          result.containsAnyOf("store of API V2", "storage: V2");
        }
      }
    }
  }

  /// The client adds no keyspace to the keys of a flush. The second pair looks as if it had one.
  @Test
  void aPipelinedTransactionOfClientGoFails() {
    try (var driver = connect(Client.GO, /* withApiV2= */ true)) {
      assertThat(
              driver.runAll(
                  List.of(
                      Call.of("PIPELINED", "0pipelined/1", "0pipelined/2"),
                      Call.of("PIPELINED", "xylophone/1", "xylophone/2"))))
          .allSatisfy(result -> assertThat(result).startsWith(ClientDriver.ERROR));
    }
  }

  private static List<String> callsOf(Client client) {
    var names = new ArrayList<>(client.writes().stream().map(Enum::name).toList());
    names.addAll(COMMON_CALLS);
    names.addAll(
        switch (client) {
          case PYTHON -> List.of("EXISTS", "SCAN_KEYS", "RAW_SCAN_KEYS");
          case GO ->
              List.of(
                  "REVERSE_SCAN",
                  "PIPELINED",
                  "RAW_REVERSE_SCAN",
                  "RAW_TTL",
                  "RAW_CHECKSUM",
                  "RAW_SWAP");
          case JAVA -> List.of("RAW_TTL");
          case CAIRN -> List.of();
        });
    return names;
  }
}
