package dev.cairn.it.dashboard;

import static dev.cairn.it.cluster.RealCluster.awaiting;
import static dev.cairn.it.cluster.RealCluster.retrying;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import dev.cairn.client.CairnClient;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Ctl;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.PauseMonitor;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.load.Load;
import dev.cairn.tools.fence.WriteFence;
import dev.cairn.tools.fence.WriteFences;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Uses the dashboard of three PDs and three stores in Chromium. Every test fails on an error in
/// the browser's console. With `-Dit.screenshots`, images go to `target/dashboard`.
@EnabledIf(
    value = "dev.cairn.it.dashboard.Browser#isInstalled",
    disabledReason = "Chromium is not installed: apt-get install chromium chromium-driver")
final class DashboardIT {
  private static final List<String> PAGES =
      List.of(
          "overview",
          "topology",
          "stores",
          "requests",
          "clients",
          "regions",
          "keys",
          "events",
          "jobs",
          "backup",
          "feeds");
  private static final Path SCREENSHOTS = Path.of("target", "dashboard");
  private static final int DISTURBED_TESTS_MAX = 3;
  private static final String MARKUP_KEY = "<img src=x onerror=alert(1)>";
  private static final String MARKUP_LABEL = "<marquee>r1</marquee>";
  private static final String WRITTEN_KEY = "orders/42";
  private static final String READ_KEY = "catalog/7";
  private static final List<String> SPLIT_KEYS =
      List.of(MARKUP_KEY, "accounts/", "catalog/", "invoices/", "orders/", "payments/", "users/");

  private static final Map<String, String> LABELS =
      Map.of(
          "store-1", "zone=east,rack=" + MARKUP_LABEL + ",host=n1",
          "store-2", "zone=east,rack=r2,host=n2",
          "store-3", "zone=west,rack=r1,host=n3");

  /// Finds the heat map's pixel that differs most from the page in brightness, and returns the
  /// label of the key axis above it.
  private static final String KEY_OF_HOTTEST_PIXEL =
      """
      const canvas = document.getElementById('heatmap');
      const {data} = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
      const [r, g, b] = getComputedStyle(document.body).backgroundColor.match(/\\d+/g).map(Number);
      const heat = i => data[i + 3] * Math.abs(data[i] + data[i + 1] + data[i + 2] - r - g - b);
      let hottest = 0;
      for (let i = 0; i < data.length; i += 4) if (heat(i) > heat(hottest)) hottest = i;
      const percent = 100 * (Math.floor(hottest / 4 / canvas.width) + 1) / canvas.height;
      return [...document.querySelectorAll('.key-axis > span')]
          .findLast(label => parseFloat(label.style.top) <= percent).textContent;
      """;

  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(
          RealCluster.withStores(3)
              .pds(3)
              .storeFlags(name -> List.of("--labels", LABELS.get(name)))
              .inProcess(RealCluster::stores));

  @AutoClose private static Browser browser;

  private static final Load LOAD = new Load();
  private static CairnClient loadClient;

  private static int disturbedTests;

  private final RealCluster cluster = CLUSTER.cluster();
  @AutoClose private PauseMonitor monitor;

  @BeforeAll
  static void splitLoadAndStartTheBrowser() {
    var cluster = CLUSTER.cluster();
    var labels = Ctl.run(cluster, "config", "set", "location-labels", "zone,rack,host");
    assertThat(labels.code()).as(labels.output()).isZero();
    cluster.splitAndScatter(SPLIT_KEYS);
    Ctl.run(cluster, "split", "--txn", "~").assertSuccess();
    startLoad(cluster);
    browser = new Browser();
  }

  /// A light load that writes one key and reads another.
  private static void startLoad(RealCluster cluster) {
    var value = "v".repeat(8192);
    loadClient = cluster.cairnClient().connect();
    loadClient.raw().put(READ_KEY, value);
    LOAD.add(
        "skewed",
        Duration.ofMillis(160),
        () -> {
          // A call that fails with a killed store does not end the load.
          LOAD.attempt("writes", () -> loadClient.raw().put(WRITTEN_KEY, value));
          LOAD.attempt("reads", () -> loadClient.raw().get(READ_KEY));
        });
    LOAD.start();
  }

  @AfterAll
  static void stopLoad() {
    // The client first, which ends a call that waits for a killed store.
    try (LOAD) {
      loadClient.close();
    }
    LOAD.check();
  }

  @BeforeEach
  void startWhatAnEarlierTestKilled() {
    cluster.start();
    awaiting("every PD serves the dashboard")
        .until(() ->
            cluster.pds().stream()
                .allMatch(pd ->
                    pd.status("/ready?level=full") == 200
                        && pd.status("/dashboard/api/overview") == 200));
    monitor = new PauseMonitor(cluster);
  }

  @AfterEach
  void theConsoleHasNoErrors(TestInfo test, TestReporter reporter) throws InterruptedException {
    browser.saveScreenshot(
        SCREENSHOTS.resolve(test.getTestMethod().orElseThrow().getName() + ".png"));
    browser.open("about:blank");
    browser.setWidth(0);
    assertThat(takeErrorsExceptOfAPause(reporter)).isEmpty();
  }

  /// A busy machine can leave PD without a leader for a moment. It then answers 503, which Chromium
  /// logs although the page handles it.
  private List<String> takeErrorsExceptOfAPause(TestReporter reporter) throws InterruptedException {
    var errors = browser.takeErrors();
    var others =
        errors.stream()
            .filter(error -> !error.matches(".*/dashboard/api/.*status of 503.*"))
            .toList();
    if (others.size() < errors.size()) {
      var disturbance = monitor.disturbance();
      assertThat(disturbance).as("a cause of %s", errors).isPresent();
      reporter.publishEntry("exemption", "PD answered 503 during " + disturbance.orElseThrow());
      assertThat(++disturbedTests)
          .as("tests with that exemption")
          .isLessThanOrEqualTo(DISTURBED_TESTS_MAX);
    }
    return others;
  }

  @Test
  void aStoresFailureAndRecoveryAreShownAndSurviveAPdFailover(TestReporter reporter)
      throws InterruptedException {
    assertAKilledStoreTurnsUnhealthyAndRecovers();
    browser.open("about:blank");
    assertThat(takeErrorsExceptOfAPause(reporter)).isEmpty();
    assertThePageKeepsItsHistoryWhenItsPdLeaderDies();
  }

  private void assertAKilledStoreTurnsUnhealthyAndRecovers() {
    open(follower(), "topology");
    browser.await("#verdict[data-verdict=healthy]");
    var key = ByteString.copyFromUtf8(WRITTEN_KEY);
    long regionId = retrying("the Region", () -> cluster.pdView().region(key)).getRegion().getId();
    var store = cluster.awaitLeader(key);
    var card = "[data-store-id='" + cluster.storeId(store) + "']";
    browser.await(card + "[data-health=healthy]");

    store.process().kill();
    browser.await(card + "[data-health=unhealthy]");
    browser.await("#verdict[data-verdict=degraded]");
    browser.saveScreenshot(SCREENSHOTS.resolve("topology-degraded.png"));
    goTo("events");
    awaitText("[data-event-kind=store-failed]", store.address());
    awaiting("the Region has recovered")
        .until(() ->
            browser
                .texts("#recoveries tr[data-state=recovered] td:nth-child(2)")
                .contains(Long.toString(regionId)));

    store.process().start();
    browser.await("[data-event-kind=store-recovered]");
    goTo("topology");
    browser.await(card + "[data-health=healthy]");
    browser.await("#verdict[data-verdict=healthy]");
  }

  @Test
  void aFenceIsShownAsCairnStatusShowsIt() {
    open(follower(), "overview");
    try (var connection = cluster.caller().connect(RealCluster.DEADLINE)) {
      new WriteFences(connection)
          .put(
              WriteFence.of(
                  WriteFence.WHOLE_CLUSTER, WriteFence.Reason.CUT_OVER, 0, ByteString.EMPTY));
      assertVerdict("fenced", "The cluster refuses writes (cut-over)");
      awaitText(".verdict h2", "The cluster refuses writes");
      browser.saveScreenshot(SCREENSHOTS.resolve("fence.png"));
    } finally {
      Ctl.run(cluster, "fence", "remove").assertSuccess();
    }
    browser.await("#verdict[data-verdict=healthy]");
  }

  @Test
  void aLostQuorumIsShownOnEveryPageWithFiguresThatAgree() {
    open(follower(), "overview");
    browser.await("#verdict[data-verdict=healthy]");
    var survivor = cluster.awaitLeader(ByteString.copyFromUtf8(WRITTEN_KEY));
    cluster.stores().stream()
        .filter(store -> !store.equals(survivor))
        .forEach(store -> store.process().kill());

    awaiting("the page names Regions without a leader")
        .until(
            () -> browser.texts(".verdict").getFirst().matches("(?s).*(known leader|majority).*"));
    assertThat(browser.texts(".verdict h2")).doesNotContain("The cluster is healthy");
    browser.saveScreenshot(SCREENSHOTS.resolve("lost-quorum-early.png"));
    assertVerdict("unavailable", "without a majority of live replicas");
    browser.saveScreenshot(SCREENSHOTS.resolve("lost-quorum.png"));

    goTo("topology");
    assertThat(browser.texts("[data-store-id] .node-numbers"))
        .hasSize(3)
        .allMatch(numbers -> numbers.matches("(?s)Leaders\\s+0\\s.*"));
    assertThat(browser.run("return document.body.textContent").asText()).doesNotContain("(..)");
    goTo("events");
    awaitText("#recoveries tr[data-state='no quorum']", "Store\u00a0" + cluster.storeId(survivor));
    browser.saveScreenshot(SCREENSHOTS.resolve("lost-quorum-events.png"));

    cluster.start();
    browser.await("#verdict[data-verdict=healthy]");
  }

  @Test
  void aFailedScheduledBackupIsShownWithItsReason(@TempDir Path storage) throws IOException {
    cluster.cairn("backup", "schedule", "set", "--storage=" + storage, "--wait").assertSuccess();
    try {
      open(follower(), "jobs");
      awaitText("tr[data-state=succeeded]", "Scheduled backup");
      try (var catalogs = Files.list(storage.resolve("schedule"))) {
        var catalog = catalogs.findFirst().orElseThrow();
        Files.move(catalog, storage.resolve("moved"));
        Files.createFile(catalog);
      }
      assertThat(cluster.cairn("backup", "schedule", "run", "--wait").code()).isEqualTo(1);

      awaitText("tr[data-state=failed]", "Scheduled backup");
      awaitText("tr.remedy", storage.toString());
      browser.saveScreenshot(SCREENSHOTS.resolve("failed-backup-jobs.png"));
      goTo("overview");
      assertVerdict("degraded", "Backup schedule: the last run failed");
      browser.saveScreenshot(SCREENSHOTS.resolve("failed-backup.png"));
      goTo("backup");
      assertThat(browser.texts("dt"))
          .filteredOn(term -> term.contains("Recoverable"))
          .hasSizeLessThan(2);
    } finally {
      cluster.cairn("backup", "schedule", "remove").assertSuccess();
    }
  }

  /// Waits until the Overview and `cairn status` both give this verdict and reason.
  private void assertVerdict(String verdict, String reason) {
    browser.await("#verdict[data-verdict=" + verdict + "]");
    awaitText(".verdict li", reason);
    awaiting("cairn status agrees")
        .untilAsserted(() -> {
          var status = cluster.cairn("status");
          assertThat(status.output()).containsPattern("cluster +" + verdict).contains(reason);
          assertThat(status.code()).isEqualTo(1);
        });
  }

  @Test
  void aBlockingLockShowsItsCommandAndItsWholeKeyOnANarrowScreen() {
    var key = "~заказ/日本語/" + "long/".repeat(15) + "end";
    try (var client = cluster.cairnClient().name("orders").connect();
        var holder = client.txn().beginPessimistic()) {
      holder.put(key, "1");
      var waiter = CompletableFuture.runAsync(() -> lockWhenFree(client, key));
      browser.setWidth(900);
      open(follower(), "clients");
      awaitText("tr.remedy code", "cairn ctl abort " + holder.startTimestamp());
      awaitText("[aria-label='Oldest locks'] .key", key);
      assertThat(cluster.cairn("ctl", "clients").output()).contains(key);
      assertFitsTheScreen("[aria-label='Oldest locks'], [aria-label='Oldest locks'] .key");
      browser.saveScreenshot(SCREENSHOTS.resolve("clients-narrow.png"));
      holder.rollback();
      waiter.join();
    }
    browser.setWidth(390);
    goTo("overview");
    assertFitsTheScreen("[aria-label='Fault tolerance']");
  }

  private static void lockWhenFree(CairnClient client, String key) {
    awaiting("the lock is free")
        .ignoreExceptions()
        .untilAsserted(() -> {
          try (var waiter = client.txn().beginPessimistic()) {
            waiter.put(key, "2");
          }
        });
  }

  private void assertFitsTheScreen(String selector) {
    var hidden =
        "return [...document.querySelectorAll(arguments[0])].map(e => e.scrollWidth - e.clientWidth)";
    assertThat(browser.run(hidden, selector)).map(JsonNode::asInt).containsOnly(0);
  }

  @Test
  void aSelectionSurvivesWhenItsRowMoves() {
    open(follower(), "overview");
    var selected =
        browser.run(
            """
            return import('/dashboard/assets/js/dom.js').then(({h, patch}) => {
              const list = document.body.appendChild(h('ul'));
              const show = (...ids) => patch(list, ids.map(id => h('li', {'data-key': id}, id)));
              show('a', 'b', 'c');
              getSelection().selectAllChildren(list.lastChild);
              show('c', 'b', 'a');
              return getSelection() + ' in ' + list.textContent;
            });
            """);
    assertThat(selected.asText()).isEqualTo("c in cba");
  }

  @Test
  void failedRequestsContentionAndJobsAreShown(@TempDir Path backup) {
    for (var store : cluster.stores()) {
      store.post("/config", "{\"slow-log-threshold\": \"1ms\"}").assertOk();
    }
    try (var client = cluster.cairnClient().connect();
        var loser = client.txn().begin()) {
      assertThatThrownBy(() -> client.raw().put("k", "v", Duration.ofMinutes(1)))
          .hasMessageContaining("ttl");
      assertThat(loser.get("~" + MARKUP_KEY)).isEmpty();
      client.txn().execute(winner -> winner.put("~" + MARKUP_KEY, "1"));
      loser.put("~" + MARKUP_KEY, "2");
      assertThatThrownBy(loser::commit).hasMessageContaining("conflict");
    }
    open(follower(), "requests");
    awaitText("[aria-label=Failures]", "refused");
    awaitText("[aria-label='Contended keys']", MARKUP_KEY);
    awaitText("[aria-label='Latest slow requests']", "raw_put");
    awaitText("[aria-label='Latest slow requests']", "@127.0.0.1");
    browser.run("scrollTo(0, 400)");
    browser.saveScreenshot(SCREENSHOTS.resolve("requests.png"));
    for (var job : List.of("backup", "restore")) {
      var _ = cluster.cairn(job, "full", "--storage=" + backup);
    }
    goTo("jobs");
    assertThat(String.join("", browser.texts("tbody tr")))
        .containsSubsequence("Restore", "Failed", "Full backup", "Succeeded");
  }

  @Test
  void aLockAndTheLoadOfItsClientAreShownAsText() {
    var name = MARKUP_LABEL + "@127.0.0.1";
    var key = "~lock" + MARKUP_KEY;
    try (var client = cluster.cairnClient().name(MARKUP_LABEL).connect();
        var holder = client.txn().beginPessimistic()) {
      holder.put(key, "1");
      open(follower(), "clients");
      awaitText("[aria-label='Oldest locks'] tr", holder.startTimestamp() + "\t" + name);
      awaitText("[aria-label='Oldest locks']", key);
      awaitText("[aria-label='Load by client']", name);
      browser.saveScreenshot(SCREENSHOTS.resolve("clients.png"));

      Ctl.run(cluster, "block", name).assertSuccess();
      awaitText("main .notice", "Blocked clients: " + name);
      assertThat(browser.has("marquee")).isFalse();
      Ctl.run(cluster, "unblock", name).assertSuccess();
    }
  }

  @Test
  void aSearchThatPdDoesNotAnswerShowsNoEarlierMatch() {
    open(follower(), "regions");
    browser.run("location.hash = '#/regions?by=raw&q=orders/42'");
    browser.await("tr[data-match=true]");
    browser.run(
        "window.fetch = () => Promise.reject(new Error()); location.hash = '#/regions?q=a'");
    browser.await("#freshness[data-stale=true]");
    assertThat(browser.has("tr[data-match=true]")).isFalse();
  }

  @Test
  void aSlowPdGetsMoreTimeOnTheNextAttempt() {
    open(follower(), "overview");
    browser.run(
        "const real = fetch; window.fetch = (...all) => new Promise(done => setTimeout(done, 5000)).then(() => real(...all))");
    goTo("topology");
    assertThat(browser.texts("[data-store-id]")).hasSize(3);
  }

  @Test
  void theHottestRangesAreRankedByTheirShare() {
    open(follower(), "keys");
    var shares =
        browser.run(
            "return import('/dashboard/assets/js/charts/heat-grid.js').then(grid => grid.hottestRanges({times: [0, 1], keys: [], regions: [1, 6], columns: [[2, 1]], joined: [[]], rows: 2}).map(range => range.share))");
    assertThat(shares).map(JsonNode::asDouble).containsExactly(0.75, 0.25);
  }

  @Test
  void theLoadOfARegionThatHasSplitKeepsItsWholeRange() {
    open(follower(), "keys");
    var ranges =
        browser.run(
            """
            return import('/dashboard/assets/js/charts/heat-grid.js').then(grid =>
              grid.hottestRanges(grid.heatGrid({
                times: [0, 1, 2], keys: ['a', 'm', 'z'], regions: [1, 1],
                joined: [[{first: 0, last: 1}], []], load: [[3, 3], [2, 0]]
              }, 'load')).map(({start, end, share}) => `${start}-${end} ${share}`));
            """);
    assertThat(ranges).map(JsonNode::asText).containsExactly("a-z 0.75", "a-m 0.25");
  }

  @Test
  void theHeatMapShowsTheWrittenAndTheReadRange() {
    open(follower(), "keys");
    assertHottest("writeBytes", "orders/", "payments/");
    assertHottest("readBytes", "catalog/", "invoices/");
  }

  private void assertHottest(String metric, String start, String end) {
    browser.click("#heatmap-metric option[value=" + metric + "]");
    awaiting("the hottest range by " + metric)
        .untilAsserted(() -> {
          assertThat(browser.texts("#hottest-ranges tbody tr"))
              .first()
              .asString()
              .containsSubsequence(start, end);
          assertThat(browser.run(KEY_OF_HOTTEST_PIXEL).asText()).isEqualTo(start);
        });
  }

  @Test
  void markupInAKeyAndInALabelIsShownAsText() {
    open(follower(), "topology");
    awaitText("[data-store-id]", MARKUP_LABEL);
    assertThat(browser.has("marquee")).isFalse();

    goTo("regions");
    awaitText("tr[data-region-id]", MARKUP_KEY);
    assertThat(browser.has("[onerror]")).isFalse();
  }

  /// Also shows that the other tests would notice a violation.
  @Test
  void theContentSecurityPolicyBlocksAnInlineStyle(TestReporter reporter)
      throws InterruptedException {
    open(follower(), "overview");
    browser.run("document.body.setAttribute('style', 'display: none')");
    assertThat(browser.run("return getComputedStyle(document.body).display").asText())
        .isNotEqualTo("none");
    assertThat(takeErrorsExceptOfAPause(reporter))
        .singleElement()
        .asString()
        .contains("Content Security Policy");
  }

  @Test
  void theKeyboardReachesEveryPageAndSearches() {
    open(follower(), "overview");
    tabTo("#theme");
    PAGES.reversed().forEach(this::goToByKeyboard);

    goToByKeyboard("regions");
    tabTo("#region-query");
    browser.press(WRITTEN_KEY + Browser.ENTER);
    awaiting("the Region of the key is first")
        .untilAsserted(() ->
            assertThat(browser.texts("tr[data-region-id]"))
                .first()
                .asString()
                .containsSubsequence("orders/", "payments/"));
  }

  @Test
  void theArrowKeysMoveThroughTheHeatMap() {
    open(follower(), "keys");
    awaitText("#hottest-ranges tbody tr:first-child", "orders/");
    tabTo("#heatmap");
    awaitText("#heatmap-readout", "from orders/ to payments/");
    browser.press(Browser.ARROW_DOWN);
    awaitText("#heatmap-readout", "from payments/ to users/");
    browser.press(Browser.ENTER);
    awaitLoaded("regions");
    awaitText("tr[data-region-id]:first-child", "users/");
  }

  private void goToByKeyboard(String page) {
    moveFocusTo("nav a[href^='#/" + page + "']", () -> browser.pressWithShift(Browser.TAB));
    browser.press(Browser.ENTER);
    awaitLoaded(page);
  }

  private void tabTo(String selector) {
    moveFocusTo(selector, () -> browser.press(Browser.TAB));
  }

  private void moveFocusTo(String selector, Runnable step) {
    for (int presses = 0; !browser.has(selector + ":focus-visible"); presses++) {
      assertThat(presses).as("presses of Tab without reaching " + selector).isLessThan(50);
      step.run();
    }
  }

  @Test
  void everyPageLoadsInBothThemes() {
    open(follower(), "overview");
    for (var theme : List.of("dark", "light")) {
      for (int clicks = 0; !browser.has("html[data-theme=" + theme + "]"); clicks++) {
        assertThat(clicks).as("clicks without reaching the theme " + theme).isLessThan(3);
        browser.click("#theme");
      }
      assertThat(brightness("backgroundColor") < brightness("color"))
          .as("the background is darker than the text")
          .isEqualTo(theme.equals("dark"));
      for (var page : PAGES) {
        goTo(page);
        browser.saveScreenshot(SCREENSHOTS.resolve(page + "-" + theme + ".png"));
      }
    }
  }

  /// The sum of the channels of one of the body's colours.
  private int brightness(String property) {
    var script =
        """
        const [r, g, b] = getComputedStyle(document.body)[arguments[0]].match(/\\d+/g).map(Number);
        return r + g + b;
        """;
    return browser.run(script, property).asInt();
  }

  private void assertThePageKeepsItsHistoryWhenItsPdLeaderDies() {
    var leader = cluster.awaitPdLeader();
    open(leader, "events");
    var failures = browser.texts("[data-event-kind=store-failed]");
    assertThat(failures).as("the events of the killed store").isNotEmpty();
    int elections = browser.texts("[data-event-kind=pd-leader]").size();

    leader.process().kill();
    awaiting("the new leader's event")
        .until(() -> browser.texts("[data-event-kind=pd-leader]").size() > elections);
    browser.await("#freshness[data-stale=false]");
    assertThat(browser.texts("[data-event-kind=store-failed]")).hasSameSizeAs(failures);
    assertThat(browser.has("#recoveries tr[data-state=recovered]")).isTrue();
    browser.saveScreenshot(SCREENSHOTS.resolve("events-after-failover.png"));

    // The page's own server is gone, so this needs no further asset from it.
    for (var page : PAGES) {
      goTo(page);
    }
    browser.await("#verdict[data-verdict=degraded]");
    assertOnlyRequestsFailed("Failed to load resource");
  }

  @Test
  void thePageSaysThatItsDataIsStaleWhilePdHasNoQuorum() {
    var survivor = follower();
    open(survivor, "topology");
    browser.await("#freshness[data-stale=false]");

    var killed = cluster.pds().stream().filter(pd -> !pd.equals(survivor)).toList();
    killed.forEach(pd -> pd.process().kill());
    browser.await("#freshness[data-stale=true]");
    assertThat(browser.texts("[data-store-id]")).hasSize(3);
    browser.saveScreenshot(SCREENSHOTS.resolve("topology-stale.png"));

    killed.getFirst().process().start();
    browser.await("#freshness[data-stale=false]");
    // A starting member allows no other origin until it has loaded the member list.
    assertOnlyRequestsFailed("Failed to load resource", "blocked by CORS policy");
  }

  /// Chromium logs every request that a dead or leaderless PD fails.
  private void assertOnlyRequestsFailed(String... reasons) {
    browser.open("about:blank");
    assertThat(browser.takeErrors())
        .allSatisfy(error -> assertThat(error).contains("/dashboard/api/").containsAnyOf(reasons));
  }

  private void open(Member pd, String page) {
    browser.open("http://" + pd.address() + "/dashboard#/" + page);
    awaitLoaded(page);
  }

  private void goTo(String page) {
    browser.click("nav a[href^='#/" + page + "']");
    awaitLoaded(page);
  }

  private void awaitLoaded(String page) {
    browser.await("main[data-page=" + page + "][data-loaded=true]");
  }

  private void awaitText(String selector, String text) {
    awaiting(selector + " shows " + text)
        .untilAsserted(
            () -> assertThat(browser.texts(selector)).anyMatch(shown -> shown.contains(text)));
  }

  private Member follower() {
    var leader = cluster.awaitPdLeader();
    return cluster.pds().stream().filter(pd -> !pd.equals(leader)).findFirst().orElseThrow();
  }
}
