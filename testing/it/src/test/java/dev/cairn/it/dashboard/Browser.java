package dev.cairn.it.dashboard;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.security.auth.module.UnixSystem;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.RealCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// One tab of headless Chromium with a new profile. Elements are given as CSS selectors.
final class Browser implements AutoCloseable {
  /// WebDriver's codes for keys.
  static final String TAB = "\uE004";

  static final String ENTER = "\uE007";
  static final String ARROW_DOWN = "\uE015";
  private static final String SHIFT = "\uE008";

  private static final List<String> FLAGS =
      List.of(
          "--headless",
          "--window-size=1440,1100",
          "--disable-gpu",
          "--disable-dev-shm-usage",
          "--disable-quic",
          "--no-first-run",
          "--disable-background-networking",
          "--disable-component-update",
          "--disable-sync",
          // Chromium exits when the pipe closes, so it cannot outlive a killed driver.
          "--remote-debugging-pipe");

  private final ChromeDriver driver = new ChromeDriver();
  private final String session;

  Browser() {
    var flags = new ArrayList<>(FLAGS);
    if (new UnixSystem().getUid() == 0) {
      flags.add("--no-sandbox"); // Chromium does not start as root otherwise.
    }
    var binary = ExternalProgram.find("chromium").orElseThrow().toString();
    var capabilities =
        Map.of(
            "goog:chromeOptions", Map.of("binary", binary, "args", flags),
            "goog:loggingPrefs", Map.of("browser", "SEVERE"));
    var created =
        driver.post("/session", Map.of("capabilities", Map.of("alwaysMatch", capabilities)));
    session = "/session/" + created.path("sessionId").asText();
  }

  static boolean isInstalled() {
    return ExternalProgram.isInstalled("chromium") && ExternalProgram.isInstalled("chromedriver");
  }

  void open(String url) {
    command("/url", Map.of("url", url));
  }

  /// Lays pages out for a screen of this width in pixels, or for the window if it is 0.
  void setWidth(int width) {
    var metrics = Map.of("width", width, "height", 0, "deviceScaleFactor", 0, "mobile", false);
    command(
        "/goog/cdp/execute",
        Map.of("cmd", "Emulation.setDeviceMetricsOverride", "params", metrics));
  }

  /// Runs the body of a JavaScript function in the page and returns its result.
  JsonNode run(String script, String... arguments) {
    return command("/execute/sync", Map.of("script", script, "args", List.of(arguments)));
  }

  /// The rendered text of each matching element.
  List<String> texts(String selector) {
    return run(
            "return [...document.querySelectorAll(arguments[0])].map(e => e.innerText)", selector)
        .valueStream()
        .map(JsonNode::asText)
        .toList();
  }

  boolean has(String selector) {
    return run("return document.querySelector(arguments[0]) !== null", selector).asBoolean();
  }

  /// Waits until an element matches.
  void await(String selector) {
    RealCluster.awaiting("the page has " + selector).until(() -> has(selector));
  }

  void click(String selector) {
    var element = command("/element", Map.of("using", "css selector", "value", selector));
    command("/element/" + element.elements().next().asText() + "/click", Map.of());
  }

  /// Presses and releases one key for each character.
  void press(String keys) {
    perform(
        keys.chars()
            .mapToObj(Character::toString)
            .flatMap(key -> Stream.of(down(key), up(key)))
            .toList());
  }

  void pressWithShift(String key) {
    perform(List.of(down(SHIFT), down(key), up(key), up(SHIFT)));
  }

  private static Map<String, String> down(String key) {
    return Map.of("type", "keyDown", "value", key);
  }

  private static Map<String, String> up(String key) {
    return Map.of("type", "keyUp", "value", key);
  }

  private void perform(List<Map<String, String>> actions) {
    var keyboard = Map.of("type", "key", "id", "keyboard", "actions", actions);
    command("/actions", Map.of("actions", List.of(keyboard)));
  }

  /// The console's errors since the last call: exceptions, failed requests and violations of the
  /// content security policy.
  List<String> takeErrors() {
    return command("/se/log", Map.of("type", "browser"))
        .valueStream()
        .map(entry -> entry.path("message").asText())
        .toList();
  }

  /// Only with `-Dit.screenshots`, since rendering takes much processor time.
  void saveScreenshot(Path file) {
    if (!Boolean.getBoolean("it.screenshots")) {
      return;
    }
    try {
      Files.createDirectories(file.toAbsolutePath().getParent());
      Files.write(file, Base64.getDecoder().decode(driver.get(session + "/screenshot").asText()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private JsonNode command(String path, Map<String, ?> body) {
    return driver.post(session + path, body);
  }

  @Override
  public void close() {
    try (driver) {
      driver.delete(session);
    }
  }
}
