package dev.cairn.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.pd.api.grpc.PeerLogReader;
import dev.cairn.pd.schedule.driver.AdminOperatorRequest;
import dev.cairn.pd.schedule.operator.SplitPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RegionsViewTest {
  private final ViewCluster cluster = new ViewCluster();

  /// Splits the key space at these boundaries into Regions 10, 11 and so on.
  private void split(Key... boundaries) {
    for (int i = 0; i <= boundaries.length; i++) {
      var range =
          new KeyRange(
              i == 0 ? Key.EMPTY : boundaries[i - 1],
              i == boundaries.length ? Key.EMPTY : boundaries[i]);
      cluster.report(10 + i, range, ViewCluster.voters(10 + i, 1, 2, 3), List.of(), List.of());
    }
  }

  private static Key encoded(String userKey) {
    return Key.of(MemComparable.encode(Key.of(userKey).bytes()));
  }

  /// The ids on the page, with a star for a match.
  private List<String> ids(String query) {
    return cluster.regions(query).regions().stream()
        .map(region -> region.id() + (region.match() ? "*" : ""))
        .toList();
  }

  @Test
  void aSearchListsFromTheRegionThatHoldsTheKey() {
    split(encoded("g"), encoded("p"));
    assertThat(ids("q=house")).containsExactly("11*", "12");
    assertThat(ids("q=%5Cx68ouse")).containsExactly("11*", "12");
    assertThat(ids("by=hex&q=" + HexFormat.of().formatHex(encoded("p").bytes())))
        .containsExactly("12*");
    assertThat(ids("by=id&q=11")).containsExactly("11*");
    assertThat(ids("by=id&q=99")).isEmpty();
    assertThat(cluster.regions("q=house").note()).isNull();
  }

  @Test
  void aSearchMarksOnlyTheRegionOfTheChosenApiAndNamesTheOther() {
    split(encoded("g"), encoded("p"));

    assertThat(ids("q=g")).containsExactly("11*", "12");
    assertThat(cluster.regions("q=g").note())
        .isEqualTo("The raw key of that name is in Region 10.");
    assertThat(ids("by=raw&q=g")).containsExactly("10*", "11", "12");
    assertThat(cluster.regions("by=raw&q=g").note())
        .isEqualTo("The transactional key of that name is in Region 11.");
  }

  @Test
  void inApiV2ASearchAddsThePrefixOfTheKeyspace() {
    cluster.useApiV2();
    split(encoded("r\0\0\0"), encoded("r\0\0\1"), encoded("x\0\0\0"), encoded("x\0\0\1"));

    assertThat(ids("q=a")).startsWith("13*");
    assertThat(ids("q=a&keyspace=shop")).startsWith("14*");
    assertThat(ids("by=raw&q=a&keyspace=shop")).startsWith("12*");
    assertThat(ids("q=r%5Cx00%5Cx00%5Cx00a")).as("with its prefix").startsWith("11*");
    assertThatThrownBy(() -> ids("q=a&keyspace=shpo"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("shpo");
  }

  @Test
  void lettersAreShownButInvisibleCharactersAreEscaped() {
    assertThat(KeyJson.of(encoded("заказ/日本語\u200b"), true).text())
        .isEqualTo("заказ/日本語\\xE2\\x80\\x8B");
  }

  @Test
  void theTextOfEveryByteCanBeSearched() {
    var bytes = new byte[256];
    IntStream.range(0, bytes.length).forEach(i -> bytes[i] = (byte) i);
    assertThat(SearchKey.ofText(KeyJson.of(Key.of(bytes), true).text()).bytes()).isEqualTo(bytes);
  }

  @Test
  void aBoundaryShowsItsUserKeyAndALongOneIsCut() {
    assertThat(KeyJson.of(encoded("<b>"), true))
        .isEqualTo(new KeyJson("<b>", "3C623E0000000000FA", true, false));
    assertThat(KeyJson.of(Key.of("k".repeat(8000)), true))
        .isEqualTo(new KeyJson("k".repeat(256), "6B".repeat(256), false, true));
  }

  @Test
  void pagingVisitsEveryRegionOnceAcrossTheChunksOfTheScan() {
    int count = 2500;
    split(
        IntStream.range(1, count).mapToObj(i -> Key.of("k%05d".formatted(i))).toArray(Key[]::new));
    var seen = new ArrayList<String>();
    for (var from = ""; from != null; ) {
      var page = cluster.regions("limit=200&from=" + from);
      assertThat(page.total()).isEqualTo(count);
      page.regions().forEach(region -> seen.add(region.id()));
      from = page.next();
    }
    assertThat(seen)
        .isEqualTo(IntStream.range(10, 10 + count).mapToObj(Integer::toString).toList());
  }

  @Test
  void aPageSurvivesAMergeOfItsFirstRegion() {
    split(Key.of("g"), Key.of("p"));
    var next = cluster.regions("limit=1").next();
    cluster.report(12, "g", "", 1, 2, 3);
    cluster.pass(Duration.ofSeconds(1));
    assertThat(ids("from=" + next)).containsExactly("12");
    assertThatThrownBy(() -> ids("from=99"))
        .isInstanceOf(NoSuchElementException.class)
        .hasMessageContaining("first page");
  }

  @Test
  void aFilterCombinesWithASearchAndWithPaging() {
    split(Key.of("g"), Key.of("p"), Key.of("t"));
    cluster.report(10, "", "g", 1, 2, 4);
    cluster.report(12, "p", "t", 1, 2, 4);
    cluster.kill(4);
    var first = cluster.regions("filter=under-replicated&limit=1");
    assertThat(first.matched()).isEqualTo(2);
    assertThat(first.regions().getFirst().peers().getLast())
        .isEqualTo(new RegionJson.PeerJson("10004", "4", "voter", false, "down", 11L));
    assertThat(ids("filter=under-replicated&from=" + first.next())).containsExactly("12");
    assertThat(ids("filter=under-replicated&q=h")).containsExactly("12");
  }

  @Test
  void aRunningOperatorShowsItsStepAndAge() {
    split(Key.of("g"));
    cluster.driver.withCoordinator(
        scheduling -> scheduling.startOperator(11, new AdminOperatorRequest.TransferLeader(2)));
    cluster.pass(Duration.ofSeconds(2));
    var region = cluster.regions("filter=operator").regions();
    assertThat(region).map(RegionJson::id).containsExactly("11");
    assertThat(region.getFirst().operator().step()).isEqualTo("transfer leader to store 2");
    assertThat(region.getFirst().operator().seconds()).isEqualTo(2);
  }

  @Test
  void redactionHidesBoundariesAndSplitKeysAndRefusesToSearchForKeys() {
    split(Key.of("secret1"), Key.of("secret5"));
    cluster.driver.split(11, SplitPolicy.USE_KEYS, List.of(Key.of("secret3")));
    var view = cluster.views.regions();
    var page = view.answer(ViewCluster.redacted("limit=2"));
    assertThat(page.regions().getLast().start()).isEqualTo(KeyJson.REDACTED);
    assertThat(page.regions().getLast().operator()).isNotNull();
    assertThat(page.toString()).doesNotContain("secret", "736563");
    assertThat(view.answer(ViewCluster.redacted("by=id&q=11")).regions()).hasSize(1);
    for (var search : List.of("q=a", "by=hex&q=61")) {
      assertThatThrownBy(() -> view.answer(ViewCluster.redacted(search)))
          .hasMessageContaining("redacted");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "limit=0, from 1 to 200",
    "limit=201, from 1 to 200",
    "limit=99999999999999999999, from 1 to 200",
    "by=name, by must be",
    "filter=hot, filter must be",
    "by=id&q=-1, decimal id",
    "by=hex&q=abc, hexadecimal digits",
    "q=a%5Cx1, invalid escape at position 2",
    "from=k, decimal id"
  })
  void badInputIsRefusedWithItsCause(String query, String cause) {
    assertThatThrownBy(() -> cluster.regions(query))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(cause);
  }

  @Test
  void lagIsCountedFromTheLeadersCommitAndASilentStoreIsNamed() {
    cluster.positions.put("store1:20160", new PeerLogReader.Position(105, 100, 100));
    cluster.positions.put("store2:20160", new PeerLogReader.Position(70, 60, 58));
    var lag = cluster.views.region().answer(ViewCluster.request("id=10")).lag();
    assertThat(lag.peers())
        .containsExactly(
            new RegionDetailView.PeerLag("10001", "1", 105L, 100L, 0L),
            new RegionDetailView.PeerLag("10002", "2", 70L, 58L, 42L),
            new RegionDetailView.PeerLag("10003", "3", null, null, null));
    assertThat(lag.error()).isEqualTo("store 3: it did not respond in time");
  }

  @Test
  void lagIsUnknownWithoutALeader() {
    cluster.positions.put("store2:20160", new PeerLogReader.Position(70, 60, 58));
    cluster.kill(1);
    var lag = cluster.views.region().answer(ViewCluster.request("id=10")).lag();
    assertThat(lag.peers()).allMatch(peer -> peer.entriesBehind() == null);
    assertThat(lag.error()).contains("store 1: it sends no heartbeats");
  }

  @Test
  void boundsAreNotDecodedIfThatWouldReverseThem() {
    var request = ViewCluster.request("");
    assertThat(request.keys(List.of(Key.of("old/big/00153671"), encoded("old/big/"))))
        .map(KeyJson::text)
        .isSorted();
    assertThat(request.keys(List.of(Key.EMPTY, Key.of("a"), encoded("b"), Key.EMPTY)))
        .map(KeyJson::text)
        .containsExactly("", "a", "b", "");
  }
}
