package dev.cairn.net.debug;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.net.status.StatusReply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import jdk.jfr.Configuration;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DebugRoutesTest {
  private static StatusReply get(String path, String query) {
    return DebugRoutes.all().stream()
        .filter(route -> route.path().equals(path))
        .findFirst()
        .orElseThrow()
        .reading()
        .answer(query);
  }

  @Test
  void allRoutesRequireATrustedCaller() {
    assertThat(DebugRoutes.all()).isNotEmpty().allMatch(route -> route.isGuarded());
  }

  @Test
  void theThreadDumpHasStackTraces() {
    assertThat(get("/debug/threads", "").text())
        .contains(Thread.currentThread().getName(), "theThreadDumpHasStackTraces");
  }

  @Test
  void theHeapIsShownByClass() {
    assertThat(get("/debug/heap", "").text()).contains("java.lang.String", "Total");
  }

  @Test
  void aFlameGraphIsHtml() {
    var graph = get("/debug/pprof/profile", "seconds=1&event=wall");
    assertThat(graph.contentType()).startsWith("text/html");
    assertThat(graph.text()).contains("<html", "Thread");
  }

  @Test
  void aRecordingIsAJfrFile() {
    var recording = get("/debug/jfr", "seconds=1");
    assertThat(recording.body().substring(0, 3).toStringUtf8()).isEqualTo("FLR");
  }

  @Test
  void aMalformedQueryListsTheValidOptions() {
    assertThat(get("/debug/pprof/profile", "secs=3").text())
        .isEqualTo("unknown parameter 'secs'; expected seconds, event or format\n");
    assertThat(get("/debug/pprof/profile", "seconds=0").status()).isEqualTo(400);
    assertThat(get("/debug/pprof/profile", "seconds=99999999999").status()).isEqualTo(400);
    assertThat(get("/debug/pprof/profile", "event=disk").text()).contains("alloc", "wall");
  }

  @Test
  void aRecordingHasNoEnvironmentEvenIfAnotherRecordingCollectsIt(@TempDir Path dir)
      throws IOException, ParseException {
    try (var other = new Recording(Configuration.getConfiguration("default"))) {
      other.start();
      var body = get("/debug/jfr", "seconds=1").body();
      var events = RecordingFile.readAllEvents(Files.write(dir.resolve("jfr"), body.toByteArray()));

      assertThat(events.stream().map(event -> event.getEventType().getName()).distinct())
          .contains("jdk.CPUInformation")
          .doesNotContain(
              "jdk.InitialEnvironmentVariable",
              "jdk.InitialSystemProperty",
              "jdk.JVMInformation",
              "jdk.StringFlag",
              "jdk.SystemProcess");
      assertThat(body.toString(StandardCharsets.ISO_8859_1).contains(System.getenv("PATH")))
          .as("the recording has the value of PATH")
          .isFalse();
    }
  }
}
