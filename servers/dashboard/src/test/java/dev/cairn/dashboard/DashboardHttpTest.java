package dev.cairn.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.pd.PdServer;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.pd.metadata.member.Member;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the dashboard's files, headers and errors on a PD without stores.
@Tag("full")
final class DashboardHttpTest {
  private static final String ALLOW_ORIGIN = "access-control-allow-origin";

  @TempDir private static Path dir;
  private static PdServer pd;
  private static DashboardClient client;

  @BeforeAll
  static void start() {
    pd = PdServer.start(SystemEnv.create(), PdConfig.of(dir, "http://127.0.0.1:0"));
    client = new DashboardClient(pd.clientAddress());
  }

  @AfterAll
  static void stop() {
    pd.close();
  }

  @Test
  void theRootRedirectsToThePage() {
    assertThat(client.send("GET", "/dashboard").headers().firstValue("location"))
        .hasValue("/dashboard/");
    var page = client.send("GET", "/dashboard/");
    assertThat(page.headers().firstValue("content-type")).hasValue("text/html; charset=utf-8");
    assertThat(page.body()).contains("<html");
  }

  @Test
  void aFileIsSentAgainOnlyIfItsTagDiffers() {
    var path = "/dashboard/assets/uplot/uPlot.esm.js";
    var first = client.send("GET", path);
    assertThat(first.headers().firstValue("content-type").orElseThrow())
        .startsWith("text/javascript");
    var tag = first.headers().firstValue("etag").orElseThrow();
    assertThat(client.send("GET", path, "If-None-Match", tag).statusCode()).isEqualTo(304);
    assertThat(client.send("GET", "/dashboard/", "If-None-Match", tag).statusCode()).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "missing.js",
        "Dashboard.class",
        "../dashboard/index.html",
        "%2E%2E%2Fdashboard%2Findex.html",
        "../config/keys-without-effect.txt",
        "uplot/../dist/uPlot.esm.js",
        "uplot/"
      })
  void nothingButTheDashboardsFilesIsServed(String name) {
    assertThat(client.send("GET", "/dashboard/assets/" + name).statusCode()).isIn(400, 404);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "assets/missing.js", "api/overview", "api/region"})
  void everyResponseHasTheSecurityHeaders(String path) {
    var headers = client.send("GET", "/dashboard/" + path).headers();
    assertThat(headers.firstValue("content-security-policy").orElseThrow())
        .startsWith("default-src 'none'; script-src 'self';")
        .contains(
            "connect-src 'self' http://" + pd.clientAddress() + ";", "frame-ancestors 'none'");
    assertThat(headers.firstValue("x-content-type-options")).hasValue("nosniff");
    assertThat(headers.firstValue("referrer-policy")).hasValue("no-referrer");
  }

  @Test
  void onlyAMembersOriginMayReadTheApi() {
    var member = "http://" + pd.clientAddress();
    for (var origin : List.of(member, member.replace("127.0.0.1", "localhost"))) {
      assertThat(allowedOrigin("/dashboard/api/overview", origin)).hasValue(origin);
    }
    for (var origin :
        List.of("null", "http://127.0.0.1", member + ".example", member.replace("http", "https"))) {
      assertThat(allowedOrigin("/dashboard/api/overview", origin)).isEmpty();
    }
    assertThat(allowedOrigin("/pd/api/v1/members", member)).isEmpty();
  }

  private static Optional<String> allowedOrigin(String path, String origin) {
    return client.send("GET", path, "Origin", origin).headers().firstValue(ALLOW_ORIGIN);
  }

  @Test
  void aMalformedClientUrlStaysOutOfThePolicy() {
    var members =
        Stream.of("http://a:1; script-src *", "http://b:80/", "http://[::1]:3", "")
            .map(url -> new Member(1, "pd", List.of(), List.of(url), 0));
    var origins = new MemberOrigins(members.toList(), "http");
    assertThat(origins.policySources()).containsExactly("http://b:80");
    assertThat(origins.contains("http://b")).isTrue();
  }

  @Test
  void everyViewAnswersBeforeTheFirstStoreJoins() {
    var overview = client.view("overview");
    assertThat(overview.path("verdict").asText()).isEqualTo("starting");
    assertThat(overview.at("/capacity/total").isNull()).isTrue();
    assertThat(overview.at("/meta/clusterId").textValue()).isEqualTo(Long.toString(pd.clusterId()));
    assertThat(client.view("topology").at("/pds/0/leader").asBoolean()).isTrue();
    assertThat(client.view("regions?q=k").path("regions")).isEmpty();
    assertThat(client.view("backup").path("logTasks")).isEmpty();
  }

  @Test
  void errorsAreJsonWithTheirCause() {
    assertThat(client.error("regions?limit=x", 400))
        .isEqualTo("limit must be a number from 1 to 200, not 'x'");
    assertThat(client.error("region", 400)).contains("id must be a decimal id");
    assertThat(client.error("region?id=7", 404)).isEqualTo("there is no Region 7");
    assertThat(client.error("nothing", 404)).contains("overview");
    assertThat(client.send("POST", "/dashboard/api/overview").statusCode()).isEqualTo(405);
  }
}
