package dev.cairn.pd.recovery;

import dev.cairn.net.recovery.StoreSurvey;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The stores that have polled this leader and their reports, by cluster. They are not persisted:
/// the stores report again to the next leader. Not thread-safe.
final class SurveyCollector {
  private final Map<Long, Set<Long>> contacts = new TreeMap<>();
  private final Map<Long, Map<Long, StoreReport>> reports = new TreeMap<>();

  /// Returns whether the store is new.
  boolean addContact(long cluster, long store) {
    return contacts.computeIfAbsent(cluster, _ -> new TreeSet<>()).add(store);
  }

  /// Replaces the store's earlier report. Throws [IllegalArgumentException] if it is malformed.
  void add(StoreSurvey survey) {
    var report = StoreReport.of(survey);
    addContact(survey.cluster(), survey.store());
    reports.computeIfAbsent(survey.cluster(), _ -> new TreeMap<>()).put(survey.store(), report);
  }

  boolean hasReport(long cluster, long store) {
    return reports.getOrDefault(cluster, Map.of()).containsKey(store);
  }

  Set<Long> clusters() {
    return contacts.keySet();
  }

  Set<Long> contacts(long cluster) {
    return contacts.getOrDefault(cluster, Set.of());
  }

  List<StoreReport> reports(long cluster) {
    return List.copyOf(reports.getOrDefault(cluster, Map.of()).values());
  }

  void clear() {
    contacts.clear();
    reports.clear();
  }
}
