package dev.cairn.client.routing;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class RemediesTest {
  private static final String MISMATCH =
      "Api version in request does not match with TiKV storage, cmd: raw_get, ";

  @Test
  void eachErrorGetsItsRemedy() {
    assertThat(Remedies.appendTo("ttl is not enabled, but get put request with ttl"))
        .contains("for TTL and transactions together");
    assertThat(Remedies.appendTo(MISMATCH + "storage: V2, request: V1"))
        .contains("name a keyspace");
    assertThat(Remedies.appendTo("takes keys of 'm' or 't' from clients of API V1, not 'k'"))
        .contains("name a keyspace");
    assertThat(Remedies.appendTo(MISMATCH + "storage: V1, request: V2"))
        .contains("name no keyspace");
    assertThat(Remedies.appendTo("other")).isEqualTo("other");
  }
}
