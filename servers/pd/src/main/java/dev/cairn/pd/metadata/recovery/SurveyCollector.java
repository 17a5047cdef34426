package dev.cairn.pd.metadata.recovery;

import dev.cairn.net.recovery.StoreSurvey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The stores that have polled this leader and their reports, by cluster. They are not persisted:
/// the stores report again to the next leader. Not thread-safe.
final class SurveyCollector {
  private final Map<Long, Set<Long>> contacts = new TreeMap<>();
  private final Map<Long, List<DecodedSurvey>> reports = new TreeMap<>();

  /// Returns whether the store is new.
  boolean addContact(long cluster, long store) {
    return contacts.computeIfAbsent(cluster, _ -> new TreeSet<>()).add(store);
  }

  /// Replaces the store's report from the same source; one from an old copy of its directory must
  /// not hide a newer one. Throws [IllegalArgumentException] if it is malformed.
  void add(StoreSurvey survey) {
    var report = DecodedSurvey.of(survey);
    addContact(survey.cluster(), survey.store());
    var known = reports.computeIfAbsent(survey.cluster(), _ -> new ArrayList<>());
    known.removeIf(old ->
        old.survey().store() == survey.store() && old.survey().source().equals(survey.source()));
    known.add(report);
    known.sort(Comparator.comparingLong(each -> each.survey().store()));
  }

  boolean hasReport(long cluster, long store) {
    return reports(cluster).stream().anyMatch(report -> report.survey().store() == store);
  }

  Set<Long> clusters() {
    return contacts.keySet();
  }

  Set<Long> contacts(long cluster) {
    return contacts.getOrDefault(cluster, Set.of());
  }

  List<DecodedSurvey> reports(long cluster) {
    return List.copyOf(reports.getOrDefault(cluster, List.of()));
  }

  /// A line for each cluster but `chosen`.
  List<String> describeOthers(long chosen) {
    return clusters().stream()
        .filter(cluster -> cluster != chosen)
        .map(cluster ->
            "warning: ignored stores %s of cluster %d".formatted(contacts(cluster), cluster))
        .toList();
  }

  void clear() {
    contacts.clear();
    reports.clear();
  }
}
