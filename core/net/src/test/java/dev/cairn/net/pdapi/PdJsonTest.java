package dev.cairn.net.pdapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.error.CairnException;
import dev.cairn.net.json.Json;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class PdJsonTest {
  @Test
  void aMissingFieldIsAnErrorButAnUnknownOrOptionalOneIsNot() throws IOException {
    var json = Json.MAPPER.readTree("[{\"name\": \"pd\", \"member_id\": 1, \"new\": 2}]");
    assertThatThrownBy(() -> PdJson.read("/health", json, MembersResponse.Health[].class))
        .isInstanceOf(CairnException.class)
        .hasMessage("PD's response to /health lacks the field /0/health");
  }

  /// Renaming a component would rename its field for PD and its callers alike. These are the
  /// responses that `UpstreamResponsesTest` does not cover.
  @Test
  void theFieldsKeepTheirReleasedNamesAndOrder() throws IOException {
    assertUnchanged(
        GcResponse.class,
        """
        {"gc_life_time_seconds": 1, "scopes": [{"scope": "s", "keyspace": "k", "owner": "pd",
         "txn_safe_point": 2, "gc_safe_point": 0, "barriers": []}],
         "global_barriers": [{"id": "b", "timestamp": 18446744073709551615, "ttl_seconds": 3}]}\
        """);
    assertUnchanged(
        FormatLevelResponse.class,
        """
        {"active": 1, "required": 1, "hold": 2, "members": [{"kind": "pd", "id": 1, "name": "a"},
         {"kind": "store", "id": 2, "name": "b", "supported": 3, "marked": 1}]}\
        """);
    assertUnchanged(
        KeyspaceResponse.Page.class,
        """
        {"keyspaces": [{"id": 0, "name": "a", "state": "ENABLED", "created_at": 1,
         "state_changed_at": 2, "config": {}}], "next_page_token": "", "next_id": 1}\
        """);
    assertUnchanged(
        UnsafeRecoveryResponse.class,
        """
        {"state": "planned", "stores": [1], "awaited": [], "done": [], "regions": [{"start_key": "",
         "end_key": "", "id": 2, "store_id": 3, "last_term": 4, "last_index": 5, "what": "w"}],
         "empty": [{"start_key": "", "end_key": "63"}]}\
        """);
    assertUnchanged(
        BackupScheduleResponse.class,
        """
        {"state": "ok", "problems": [], "overdue": false, "schedule": {"storage": "s",
         "interval": "1h", "retention": "2h", "rate-limit": "0", "flush-interval": "2s",
         "key-file": null, "set_by": "command"},
         "last_backup": {"path": "p", "time": "t", "ts": 1, "age_seconds": 2, "bytes": 3},
         "backups": 1, "recoverable": {"from": "t", "to": "u"},
         "log": {"state": "none", "storage": null, "owned": false},
         "last_failure": {"time": "t", "message": "m"},
         "running": {"store_id": 4, "phase": "p", "since": "t"}, "next_run": null,
         "requested": false}\
        """);
  }

  private static void assertUnchanged(Class<?> type, String json) throws IOException {
    var response = PdJson.read("/", Json.MAPPER.readTree(json), type);
    assertThat(PdJson.MAPPER.writeValueAsString(response)).isEqualToIgnoringWhitespace(json);
  }
}
