package dev.cairn.dashboard;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Lists and searches Regions, a page at a time.
///
/// | `by` | `q` | result |
/// |---|---|---|
/// | `key` | a transactional key | the Regions from the one that holds it |
/// | `raw` | a raw key | the same |
/// | `hex` | a key as in Region boundaries | the same |
/// | `id` | a Region id | that Region, whatever the filter |
///
/// In API V2, `keyspace` names the key's keyspace. Boundaries compare with the encoded form of
/// transactional and API V2 keys, but with raw keys of API V1 as they are.
record RegionsView(
    PlacementDriver driver, Keyspaces keyspaces, RegionCensusCache censusCache, PageCursors cursors)
    implements DashboardView {
  private static final int LIMIT_DEFAULT = 50;
  private static final int LIMIT_MAX = 200;

  /// @param matched the Regions that pass the filter
  /// @param next the `from` parameter for the next page; null on the last
  /// @param note says where the other API has the searched key
  record Page(
      int total,
      int matched,
      @Nullable String next,
      @Nullable String note,
      List<RegionJson> regions) {}

  @Override
  public Page answer(ViewRequest request) {
    int limit = request.integer("limit", LIMIT_DEFAULT, 1, LIMIT_MAX);
    var key = searchKey(request, request.text("by", "key"));
    var census = censusCache.get();
    var candidates = filter(census, request.text("filter", "all"));
    if (key == null && !request.text("q", "").isEmpty()) {
      return byId(request, census.all().size());
    }
    var from =
        request.text("from", "").isEmpty()
            ? Objects.requireNonNullElse(key, Key.EMPTY)
            : cursors.resolve(request.id("from"));
    int first = firstEndingAfter(candidates, from);
    int end = Math.min(candidates.size(), first + limit);
    var converter = new RegionJson.Converter(driver, census.diagnosis(), request);
    return new Page(
        census.all().size(),
        candidates.size(),
        end < candidates.size() ? cursors.issue(candidates.get(end)) : null,
        key == null ? null : note(request, key),
        candidates.subList(first, end).stream()
            .map(
                info -> converter.convert(info, key != null && info.region().range().contains(key)))
            .toList());
  }

  /// The searched key as Region boundaries have it; null unless a key is searched.
  private @Nullable Key searchKey(ViewRequest request, String by) {
    var query = request.text("q", "");
    if (!List.of("key", "raw", "hex", "id").contains(by)) {
      throw new IllegalArgumentException("by must be key, raw, hex or id, not '" + by + "'");
    }
    if (query.isEmpty() || by.equals("id")) {
      return null;
    }
    if (request.isRedacted()) {
      throw new IllegalArgumentException(
          "keys are redacted (security.redact-info-log); search by Region id");
    }
    if (by.equals("hex")) {
      return SearchKey.ofHex(query);
    }
    boolean isRaw = by.equals("raw");
    var key = keyspaces.withPrefix(SearchKey.ofText(query), request.text("keyspace", ""), isRaw);
    return isRaw && !driver.isApiV2() ? key : Key.of(MemComparable.encode(key.bytes()));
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

  private @Nullable String note(ViewRequest request, Key searched) {
    var by = request.text("by", "key");
    if (by.equals("hex")) {
      return null;
    }
    boolean isRaw = by.equals("raw");
    var other = searchKey(request, isRaw ? "key" : "raw");
    var holder = other == null ? null : driver.regionOf(other);
    return holder == null || holder.region().range().contains(searched)
        ? null
        : "The %s key of that name is in Region %s."
            .formatted(isRaw ? "transactional" : "raw", Long.toUnsignedString(holder.id()));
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
