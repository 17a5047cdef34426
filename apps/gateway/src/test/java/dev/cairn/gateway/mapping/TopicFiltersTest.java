package dev.cairn.gateway.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TopicFiltersTest {
  private static final List<String> TOPICS =
      IntStream.rangeClosed(1, 4)
          .boxed()
          .flatMap(n -> Lists.cartesianProduct(Collections.nCopies(n, List.of("a", "b"))).stream())
          .map(levels -> String.join("/", levels))
          .toList();

  private static final List<String> FILTERS =
      TOPICS.stream()
          .filter(topic -> topic.length() <= "a/a/a".length())
          .flatMap(topic -> TopicFilters.matching(topic).stream())
          .distinct()
          .toList();

  private static long copies(List<String> filters, String topic) {
    return filters.stream()
        .filter(filter -> TopicPattern.parse(filter).match(topic.split("/", -1)) != null)
        .count();
  }

  @Test
  void eachMappedTopicMatchesExactlyOneSubscription() {
    var random = new SplittableRandom(1);
    for (int i = 0; i < 100; i++) {
      var filters = random.ints(4, 0, FILTERS.size()).mapToObj(FILTERS::get).toList();
      var cover = TopicFilters.cover(filters, Set.copyOf(filters));
      assertThat(TOPICS.stream().filter(topic -> copies(filters, topic) > 0))
          .as("%s for %s", cover, filters)
          .allMatch(topic -> copies(cover, topic) == 1);
    }
  }

  @Test
  void filtersAreWidenedOnlyWhereACopyWouldBeANewReading() {
    var filters = List.of("a/+/c", "a/b/+", "a/b/c", "$SYS/b/c", "+/x");
    assertThat(TopicFilters.cover(filters, Set.of()))
        .containsExactlyInAnyOrder("a/+/c", "a/b/+", "$SYS/b/c", "+/x");
    assertThat(TopicFilters.cover(filters, Set.of("a/b/+")))
        .containsExactlyInAnyOrder("a/+/+", "$SYS/b/c", "+/x");
    assertThat(TopicFilters.cover(List.of("#", "$SYS/a"), Set.of())).hasSize(2);
  }

  @Test
  void allFiltersOfATopicAreFound() {
    assertThat(TopicFilters.matching("a/b"))
        .containsExactlyInAnyOrder(
            "#", "a/#", "+/#", "a/b", "a/+", "+/b", "+/+", "a/b/#", "a/+/#", "+/b/#", "+/+/#");
  }
}
