package dev.cairn.net.debug;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.function.UnaryOperator;
import kvproto.diagnosticspb.LogLevel;
import kvproto.diagnosticspb.LogMessage;
import kvproto.diagnosticspb.SearchLogRequest;
import org.junit.jupiter.api.Test;

final class DiagnosticsServiceTest {
  private static final LogMessage LINE =
      LogMessage.newBuilder()
          .setTime(5)
          .setLevel(LogLevel.Warn)
          .setMessage("[main] disk is slow")
          .build();

  private static boolean finds(UnaryOperator<SearchLogRequest.Builder> request) {
    return DiagnosticsService.filter(request.apply(SearchLogRequest.newBuilder()).build())
        .test(LINE);
  }

  @Test
  void aLineMustMeetEveryCondition() {
    assertThat(
            finds(r ->
                r.setStartTime(5)
                    .setEndTime(5)
                    .addLevels(LogLevel.Warn)
                    .addPatterns("di.k")
                    .addPatterns("slow$")))
        .isTrue();
    assertThat(finds(r -> r.setStartTime(6))).isFalse();
    assertThat(finds(r -> r.setEndTime(4))).isFalse();
    assertThat(finds(r -> r.addLevels(LogLevel.Info))).isFalse();
    assertThat(finds(r -> r.addPatterns("disk").addPatterns("fast"))).isFalse();
  }

  @Test
  void theSlowTargetFindsOnlySlowRequests() {
    var slow =
        DiagnosticsService.filter(
            SearchLogRequest.newBuilder().setTarget(SearchLogRequest.Target.Slow).build());
    assertThat(slow)
        .accepts(LINE.toBuilder().setMessage("[main] slow request type=raw_put").build())
        .rejects(LINE);
  }

  @Test
  void costlyPatternsAreRefused() {
    assertThatThrownBy(() -> finds(r -> r.addPatterns("((a{99}){1,99}){99,}")))
        .hasMessageContaining("product");
    assertThatThrownBy(() -> finds(r -> r.addPatterns("a".repeat(2000))))
        .hasMessageContaining("1024 characters");
  }
}
