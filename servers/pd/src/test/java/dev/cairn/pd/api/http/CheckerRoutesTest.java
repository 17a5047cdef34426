package dev.cairn.pd.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `/checker/{name}` has upstream's names, status codes and bodies.
final class CheckerRoutesTest {
  @Test
  void checkersArePausedAndResumed(@TempDir Path dir) throws IOException, InterruptedException {
    try (var pd = new PdFixture(dir)) {
      for (var name : List.of("learner", "replica", "rule", "split", "merge", "joint-state")) {
        var path = "/checker/" + name;
        assertThat(pd.get(path)).hasToString("{\"paused\":false}");
        assertThat(pd.send("POST", path, "{\"delay\":3000}").body())
            .contains("\"Pause the checker successfully.\"");
        assertThat(pd.get(path)).hasToString("{\"paused\":true}");
      }
      assertThat(pd.send("POST", "/checker/merge", "{\"delay\":0}").body())
          .contains("\"Resume the checker successfully.\"");
      for (var body : List.of("", "{}", "{\"delay\":-1}", "{\"delay\":0.5}", "{\"delay\":\"1\"}")) {
        assertThat(pd.send("POST", "/checker/merge", body).statusCode()).as(body).isEqualTo(400);
      }
      assertThat(pd.get("/checker/merge")).hasToString("{\"paused\":false}");
      assertThat(pd.send("GET", "/checker/other", "").statusCode()).isEqualTo(500);
      assertThat(pd.send("POST", "/checker/other", "{\"delay\":1}").body())
          .contains("checker not found");
    }
  }
}
