package dev.cairn.dashboard;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Lists and searches Regions, a page at a time.
///
/// | `by` | `q` | result |
/// |---|---|---|
/// | `key` | a user key | the Regions from the one that holds it |
/// | `hex` | a key as in Region boundaries | the same |
/// | `id` | a Region id | that Region, whatever the filter |
///
/// Boundaries compare with the encoded form of transactional and API V2 keys, but with raw keys of
/// API V1 as they are. PD cannot tell which a user key is. If the two forms lie in different
/// Regions, both are marked.
record RegionsView(PlacementDriver driver, RegionCensusCache censusCache, PageCursors cursors)
    implements DashboardView {
  private static final int LIMIT_DEFAULT = 50;
  private static final int LIMIT_MAX = 200;

  /// @param matched the Regions that pass the filter
  /// @param next the `from` parameter for the next page; null on the last
  /// @param note explains an ambiguous search result
  record Page(
      int total,
      int matched,
      @Nullable String next,
      @Nullable String note,
      List<RegionJson> regions) {}

  @Override
  public Page answer(ViewRequest request) {
    int limit = request.integer("limit", LIMIT_DEFAULT, 1, LIMIT_MAX);
    var keys = searchKeys(request);
    var census = censusCache.get();
    var candidates = filter(census, request.text("filter", "all"));
    if (keys.isEmpty() && !request.text("q", "").isEmpty()) {
      return byId(request, census.all().size());
    }
    var from =
        request.text("from", "").isEmpty()
            ? keys.stream().min(Comparator.naturalOrder()).orElse(Key.EMPTY)
            : cursors.resolve(request.id("from"));
    int first = firstEndingAfter(candidates, from);
    int end = Math.min(candidates.size(), first + limit);
    var converter = new RegionJson.Converter(driver, census.diagnosis(), request);
    return new Page(
        census.all().size(),
        candidates.size(),
        end < candidates.size() ? cursors.issue(candidates.get(end)) : null,
        note(census.all(), keys),
        candidates.subList(first, end).stream()
            .map(info ->
                converter.convert(info, keys.stream().anyMatch(info.region().range()::contains)))
            .toList());
  }

  /// The forms of the searched key, the encoded one first; none unless a key is searched.
  private static List<Key> searchKeys(ViewRequest request) {
    var by = request.text("by", "key");
    var query = request.text("q", "");
    if (!List.of("key", "hex", "id").contains(by)) {
      throw new IllegalArgumentException("by must be key, hex or id, not '" + by + "'");
    }
    if (query.isEmpty() || by.equals("id")) {
      return List.of();
    }
    if (request.isRedacted()) {
      throw new IllegalArgumentException(
          "keys are redacted (security.redact-info-log); search by Region id");
    }
    if (by.equals("hex")) {
      return List.of(SearchKey.ofHex(query));
    }
    var key = SearchKey.ofText(query);
    return List.of(Key.of(MemComparable.encode(key.bytes())), key);
  }

  private Page byId(ViewRequest request, int total) {
    var info = driver.region(request.id("q"));
    var converter = new RegionJson.Converter(driver, censusCache.diagnosis(), request);
    var found = info == null ? List.<RegionJson>of() : List.of(converter.convert(info, true));
    return new Page(total, found.size(), null, null, found);
  }

  private List<RegionInfo> filter(RegionCensus census, String filter) {
    return switch (filter) {
      case "all" -> census.all();
      case "under-replicated" -> census.with(RegionProblem.UNDER_REPLICATED);
      case "leaderless" -> census.with(RegionProblem.LEADERLESS);
      case "pending" -> census.with(RegionProblem.PENDING);
      case "operator" -> withOperator(census);
      default ->
          throw new IllegalArgumentException(
              "filter must be all, under-replicated, leaderless, pending or operator, not '%s'"
                  .formatted(filter));
    };
  }

  private List<RegionInfo> withOperator(RegionCensus census) {
    var ids =
        driver.inspect(scheduling -> scheduling.operators().all()).stream()
            .map(status -> status.operator().regionId())
            .collect(Collectors.toSet());
    return census.all().stream().filter(info -> ids.contains(info.id())).toList();
  }

  private static @Nullable String note(List<RegionInfo> all, List<Key> keys) {
    var holders =
        keys.stream()
            .flatMap(key ->
                all.subList(firstEndingAfter(all, key), all.size()).stream()
                    .limit(1)
                    .filter(info -> info.region().range().contains(key)))
            .map(info -> Long.toUnsignedString(info.id()))
            .distinct()
            .toList();
    return holders.size() < 2
        ? null
        : "A transactional or API V2 key is in Region %s; a raw key of API V1 is in Region %s."
            .formatted(holders.getFirst(), holders.getLast());
  }

  /// The index of the Region that holds `key`, or else of the next one.
  private static int firstEndingAfter(List<RegionInfo> regions, Key key) {
    int low = 0;
    int high = regions.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      var end = regions.get(middle).region().range().end();
      if (end.isEmpty() || end.compareTo(key) > 0) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }
}
